// A Windows program that uses both stores while their files are open without sharing, as a virus scanner opens them.
import { closeSync, openSync } from 'node:fs';
import { fileBorrowStore, fileLicenseStore } from '@lic/client/node';
import { runtime } from '@lic/runtime';

/** libuv's `UV_FS_O_EXLOCK`, which Node does not name. */
const withoutSharing = 0x1000_0000;
const scanMs = 300;

function scan(path: string): void {
  const file = openSync(path, withoutSharing);
  runtime.setTimer(scanMs, () => closeSync(file));
}

const borrow = fileBorrowStore('scanned/borrow');
await borrow.save('first');
scan('scanned/borrow');
const loaded = await borrow.load();
scan('scanned/borrow');
await borrow.remove();

const trial = fileLicenseStore('scanned/trial');
await trial.save('day 1');
// The scan begins between reading the file and replacing it.
await trial.update?.(async (text) => {
  scan('scanned/trial');
  return `${text}, day 2`;
});

process.stdout.write(JSON.stringify([loaded, await borrow.load(), await trial.load()]));
