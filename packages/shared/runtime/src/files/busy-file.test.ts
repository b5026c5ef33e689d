import { expect, it } from 'vitest';
import { type BusyFileOptions, busyFileMsMax, retryWhileBusy } from './busy-file.ts';

/** A fake file that fails with `code` for `busyMs` of virtual time. */
function readBusy(platform: string, code: string, busyMs: number): Promise<number> {
  let nowMs = 0;
  const runtime: BusyFileOptions['runtime'] = {
    monotonic: () => nowMs,
    setTimer(delayMs, callback) {
      nowMs += delayMs;
      callback();
      return { cancel() {} };
    },
  };
  const read = () => (nowMs < busyMs ? Promise.reject(Object.assign(new Error(code), { code })) : Promise.resolve(1));
  return retryWhileBusy('C:\\store', read, { runtime, platform });
}

it.each(['EPERM', 'EACCES', 'EBUSY'])('waits while Windows answers %s, and then names the file', async (code) => {
  expect(await readBusy('win32', code, busyFileMsMax)).toBe(1);
  await expect(readBusy('win32', code, 2 * busyFileMsMax)).rejects.toMatchObject({
    code: 'STORE_IN_USE',
    retryable: true,
    message: expect.stringContaining('C:\\store'),
    cause: { code },
  });
});

it.each([
  ['win32', 'ENOENT'],
  ['linux', 'EPERM'],
])('on %s, %s is not retried', async (platform, code) => {
  await expect(readBusy(platform, code, 1)).rejects.toMatchObject({ code });
});
