import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { errorCode } from '@lic/interfaces';
import { spawnSync } from '@lic/support/children';
import { isAlive } from '@lic/support/lic-process';

/** The prefix of all mount directories. The id of the process that created them follows. */
const folderPrefix = join(tmpdir(), 'lic-disk-');
const fillerName = 'filler';
/** The sizes in bytes of the writes that fill the disk completely. */
const fillerSteps = [1_048_576, 4_096, 1];

/** Why a {@link SmallDisk} can't be mounted here. Empty if it can. */
export function missingForSmallDisk(): string {
  try {
    new SmallDisk('probe', 1_048_576)[Symbol.dispose]();
    return '';
  } catch (error) {
    return `needs to be allowed to mount a disk: ${error instanceof Error ? error.message : String(error)}`;
  }
}

/**
 * A real file system of a fixed size (tmpfs): it can be filled to the last byte and made read-only. Disposing of it
 * unmounts it; so does the exit of this process. The disks of a killed process are unmounted when the next disk is
 * created.
 */
export class SmallDisk implements Disposable {
  readonly path: string;
  readonly #remove: () => void;

  constructor(name: string, sizeBytes: number) {
    removeAbandoned();
    this.path = `${folderPrefix}${process.pid}-${name}`;
    mkdirSync(this.path, { recursive: true });
    this.#remove = () => unmount(this.path);
    mount('-t', 'tmpfs', '-o', `size=${sizeBytes},mode=0700`, 'tmpfs', this.path);
    process.once('exit', this.#remove);
  }

  /** Fills the disk completely, until {@link empty}. */
  fill(): void {
    const file = openSync(join(this.path, fillerName), 'a');
    try {
      for (const bytes of fillerSteps) while (writes(file, new Uint8Array(bytes)));
    } finally {
      closeSync(file);
    }
  }

  /** Undoes {@link fill}. */
  empty(): void {
    rmSync(join(this.path, fillerName), { force: true });
  }

  /** Throws if a file on it is open for writing. */
  setReadOnly(isReadOnly: boolean): void {
    mount('-o', `remount,${isReadOnly ? 'ro' : 'rw'}`, this.path);
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove);
    this.#remove();
  }
}

/** Returns whether all bytes were written. */
function writes(file: number, bytes: Uint8Array): boolean {
  try {
    return writeSync(file, bytes) === bytes.length;
  } catch (error) {
    if (errorCode(error) !== 'ENOSPC') throw error;
    return false;
  }
}

function mount(...args: readonly string[]): void {
  const { status, stderr, error } = spawnSync('mount', args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`mount ${args.join(' ')}: ${error?.message ?? stderr.trim()}`);
}

function unmount(directory: string): void {
  // Unmounts immediately if the disk is unused, else when its last user is gone.
  spawnSync('umount', ['--lazy', directory]);
  rmSync(directory, { recursive: true, force: true });
}

/** Removes the disks of dead processes. */
function removeAbandoned(): void {
  for (const line of readFileSync('/proc/self/mounts', 'utf8').split('\n')) {
    const directory = line.split(' ')[1] ?? '';
    if (!directory.startsWith(folderPrefix)) continue;
    if (!isAlive(Number.parseInt(directory.slice(folderPrefix.length), 10))) unmount(directory);
  }
}
