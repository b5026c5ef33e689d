import { mkdir, readdir, readFile, rm, unlink } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { nodeFileSystem } from '@lic/replication/internal';
import { runtime } from '@lic/runtime';
import { replaceFileWith } from '@lic/runtime/internal/files';
import { assertLive } from '../copy/storage-place.ts';
import type { Inbox, Mailbox, Mailboxes } from '../requests.ts';
import { unlessMissing } from './files.ts';
import { layoutOf } from './layout.ts';
import { readPlaceState } from './restore-watch.ts';

const requestSuffix = '.request';
const answerSuffix = '.answer';

/** The requests in a storage's directory, each in a file. The caller has opened that storage. */
export async function openDirectoryInbox(root: string): Promise<Inbox> {
  const directory = layoutOf(resolve(root)).requests;
  // The sender of a request to an earlier process has given up.
  await rm(directory, { recursive: true, force: true });
  await mkdir(directory, { mode: 0o700 });
  return {
    async take() {
      const name = (await readdir(directory)).find((found) => found.endsWith(requestSuffix));
      if (name === undefined) return undefined;
      const text = await takeFile(join(directory, name));
      return text === undefined ? undefined : { id: name.slice(0, -requestSuffix.length), text };
    },
    answer: (id, text) => publish(join(directory, `${id}${answerSuffix}`), text),
    close: () => rm(directory, { recursive: true, force: true, maxRetries: 3 }),
  };
}

/** The way to the process that has a directory. */
export function directoryMailboxes(path: string): Mailboxes {
  const root = resolve(path);
  const directory = layoutOf(root).requests;
  const mailbox: Mailbox = {
    name: `The hosting process of ${root}`,
    post: ({ id, text }) => succeeds(publish(join(directory, `${id}${requestSuffix}`), text)),
    withdraw: ({ id }) => succeeds(unlink(join(directory, `${id}${requestSuffix}`))),
    collect: (id) => takeFile(join(directory, `${id}${answerSuffix}`)),
    isServed: () => succeeds(readdir(directory)),
  };
  return {
    name: root,
    async list() {
      assertLive(root, await readPlaceState(nodeFileSystem(), root));
      return [mailbox];
    },
    [Symbol.asyncDispose]: async () => {},
  };
}

/** Reads a file, and removes it. If a request's sender and the process both try to remove it, only one succeeds. */
async function takeFile(path: string): Promise<string | undefined> {
  const text = await unlessMissing(readFile(path, 'utf8'));
  return text !== undefined && (await succeeds(unlink(path))) ? text : undefined;
}

/** False if the call's file or directory does not exist. */
async function succeeds(call: Promise<unknown>): Promise<boolean> {
  return (await unlessMissing(call.then(() => true))) ?? false;
}

function publish(path: string, text: string): Promise<void> {
  return replaceFileWith(path, { runtime, syncsDirectory: false }, async (file) => {
    await file.writeFile(text);
    // The service's user has to read a request of root. The directory keeps all others out.
    await file.chmod(0o644);
  });
}
