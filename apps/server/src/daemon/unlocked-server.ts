// A server of lic 1.1 does not take the kernel's lock. It only leaves a file with its process id in the log's directory.
import { readdir } from 'node:fs/promises';
import { logDirectory } from '@lic/common/src/config/data-paths.ts';
import { currentProcess, pidLocksIn } from '@lic/consensus/internal';
import { runtime } from '@lic/runtime';
import { takesRereadRequest } from './reread-requests.ts';

/** Names the server of lic 1.1 that is using a data directory, if there is one. */
export async function unlockedServerIn(data: string): Promise<string | undefined> {
  const names = await readdir(logDirectory(data)).catch(() => []);
  const locks = pidLocksIn(names).filter(({ hasKernelLock }) => !hasKernelLock);
  if (locks.length === 0) return undefined;
  const self = await currentProcess();
  for (const lock of locks) if (await self.isAlive(lock)) return `process ${lock.pid}`;
  // A process in another container looks dead from here, but it still watches the directory.
  return (await takesRereadRequest(data, runtime)) ? 'a server in another container or on another machine' : undefined;
}
