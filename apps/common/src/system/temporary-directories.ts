import { accessSync, constants, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';

/** The directories for temporary files, in the order to try. */
export function temporaryRoots(): readonly string[] {
  return process.platform === 'win32' ? [tmpdir()] : [...new Set([tmpdir(), '/tmp', '/var/tmp'])];
}

/** Directories in memory, for a few small files. A container with a read-only root has nothing else. */
export function memoryRoots(): readonly string[] {
  const ofSession = process.env['XDG_RUNTIME_DIR'];
  return [...(ofSession ? [ofSession] : []), ...(process.platform === 'linux' ? ['/dev/shm'] : [])];
}

/** Whether this user can create files in a directory. */
export function isWritableDirectory(path: string): boolean {
  try {
    accessSync(`${path}/.`, constants.W_OK | constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/**
 * Creates a private directory for small files in the first place that allows it. `suits` gets a path of the length that
 * the result would have. Throws the code of the first failure.
 */
export function makeTemporaryDirectory(prefix: string, suits = (_path: string): boolean => true): string {
  const failures: { readonly root: string; readonly code: string }[] = [];
  for (const root of [...temporaryRoots(), ...memoryRoots()]) {
    try {
      const start = join(resolve(root), prefix);
      if (suits(`${start}XXXXXX`)) return mkdtempSync(start);
      failures.push({ root, code: 'ENAMETOOLONG' });
    } catch (error) {
      failures.push({ root, code: errorCode(error) });
    }
  }
  const tried = failures.map(({ root, code }) => `${root} (${code})`).join(', ');
  throw new LicError(
    failures[0]?.code ?? 'ENOENT',
    `No temporary directory can be created in ${tried}. Set TMPDIR to a writable directory.`,
  );
}
