import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { currentProcess } from '@lic/consensus/internal';
import { runtime } from '@lic/runtime';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lockDataDirectory } from './data-lock.ts';
import { answerRereadRequests } from './reread-requests.ts';

const inUseBy = (holder: string) => ({ code: 'STORE_IN_USE', message: expect.stringContaining(`in use by ${holder}`) });

/** Writes the file that a server leaves in the log's directory. The previous release counts from 1. */
async function writePidLock(data: string, { serial, bootId }: { serial: number; bootId?: string }): Promise<string> {
  const self = await currentProcess();
  const path = join(logDirectory(data), `lock.${bootId ?? self.bootId}.${self.pid}.${self.startedAt}.${serial}`);
  await mkdir(logDirectory(data), { recursive: true });
  await writeFile(path, '');
  return path;
}

it('creates the directory, and keeps others out until the lock is disposed of', async () => {
  await using folder = await TemporaryDirectory.make();
  const data = folder.at('data');
  {
    using _lock = await lockDataDirectory(data);
    await expect(lockDataDirectory(data)).rejects.toMatchObject({ code: 'STORE_IN_USE' });
  }
  await writePidLock(data, { serial: 0 });
  using _next = await lockDataDirectory(data);
});

it('is refused while a server of the previous release runs, and leaves the directory unlocked', async () => {
  await using folder = await TemporaryDirectory.make();
  const path = await writePidLock(folder.path, { serial: 1 });
  await expect(lockDataDirectory(folder.path)).rejects.toMatchObject(inUseBy(`process ${process.pid}.`));
  await rm(path);
  using _lock = await lockDataDirectory(folder.path);
});

it("is refused if such a server can't be seen, but watches the directory", async () => {
  await using folder = await TemporaryDirectory.make();
  await writePidLock(folder.path, { serial: 1, bootId: 'another-machine' });
  const setTimer: typeof runtime.setTimer = (_, callback) => runtime.setTimer(0, callback);
  using _server = answerRereadRequests(folder.path, { ...runtime, setTimer }, () => Promise.reject(new Error('Busy.')));
  await expect(lockDataDirectory(folder.path)).rejects.toMatchObject(inUseBy('a server in another container'));
});
