import type { Stats } from 'node:fs';
import { chmod, stat } from 'node:fs/promises';
import { LicError } from '@lic/interfaces';
import { ignoreSecret } from '@lic/runtime/internal/files';

const groupAndOthers = 0o077;
const others = 0o007;

/** Only its owner and root can change the mode of a file. */
export function canChangeMode({ uid }: Stats): boolean {
  const own = process.geteuid?.() ?? 0;
  return own === 0 || own === uid;
}

/**
 * Whether the mode of a file with a secret has to change. Another user's file may be shared through its group, as on a
 * Kubernetes volume after the user id has changed. Throws `EPERM` if such a file is open to all users.
 */
export function needsRestricting(path: string, found: Stats): boolean {
  if (canChangeMode(found)) return (found.mode & groupAndOthers) !== 0;
  if ((found.mode & others) === 0) return false;
  throw new LicError(
    'EPERM',
    `${path} contains a secret but is accessible to all users. As its owner, run chmod o-rwx ${path}`,
  );
}

/**
 * Restricts a file with a secret to its owner, if necessary, and makes git and npm ignore it. On a disk that is
 * read-only for now even an unneeded change fails, and a server started there waits for it.
 */
export async function restrictToOwner(path: string): Promise<void> {
  if (needsRestricting(path, await stat(path))) await chmod(path, 0o600);
  await ignoreSecret(path);
}
