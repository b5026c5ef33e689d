import fileSystem from 'node:fs';
import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';

/** While `isFull`, no file can be created or opened for writing, as on a disk without blocks and inodes. */
export function fullDisk() {
  const disk = { isFull: false };
  const { open, writeFile, appendFile } = promises;
  const { writeFileSync } = fileSystem;
  const check = (): void => {
    if (disk.isFull) throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
  };
  const install = (asynchronous: object, synchronous: object): void => {
    Object.assign(promises, asynchronous);
    Object.assign(fileSystem, synchronous);
    syncBuiltinESMExports();
  };
  const checked =
    <Args extends unknown[], Result>(write: (...args: Args) => Result) =>
    (...args: Args): Result => {
      if (args[1] !== 'r') check();
      return write(...args);
    };
  const later =
    <Args extends unknown[], Result>(write: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> =>
      checked(write)(...args);
  install(
    { open: later(open), writeFile: later(writeFile), appendFile: later(appendFile) },
    { writeFileSync: checked(writeFileSync) },
  );
  onTestFinished(() => install({ open, writeFile, appendFile }, { writeFileSync }));
  return disk;
}
