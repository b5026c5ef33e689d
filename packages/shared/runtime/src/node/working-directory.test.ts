import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isWorkingDirectoryGone } from './working-directory.ts';

// Windows does not delete the working directory of a process.
it.skipIf(process.platform === 'win32')('notices that the working directory was deleted', () => {
  const [home, directory] = [process.cwd(), mkdtempSync(join(tmpdir(), 'lic-cwd-'))];
  process.chdir(directory);
  try {
    const wasGone = isWorkingDirectoryGone();
    rmdirSync(directory);
    expect([wasGone, isWorkingDirectoryGone()]).toEqual([false, true]);
  } finally {
    process.chdir(home);
  }
});
