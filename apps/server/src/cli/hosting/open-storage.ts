import { type HostingStorage, openDirectoryStorage, openSharedStorage } from '@lic/hosting';
import type { Logger, Runtime } from '@lic/interfaces';
import { looksRemote } from '@lic/vendor/internal';
import { usageError } from '../../system/usage-error.ts';

interface StorageOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Says that the data was restored, so that every customer's server recovers. */
  readonly isRestored?: boolean | undefined;
}

/**
 * Whether a place that a user has named is a database, and not a directory. Never print a database's place, which may
 * hold a password: a storage's `name` has none.
 *
 * @throws `USAGE` if it is neither, since a mistyped URL must not become an empty directory.
 */
export function isDatabase(place: string): boolean {
  if (/^postgres(?:ql)?:/i.test(place)) return true;
  if (!looksRemote(place)) return false;
  throw usageError(
    'The place of the hosted seats looks like one on another machine, or a connection string. It must be a directory on this machine, or a database, whose URL begins with postgres://. For a directory of that name, write ./NAME.',
  );
}

/** Opens the directory or the database that `--data` names. The caller closes the storage. */
export async function openStorage(place: string, options: StorageOptions): Promise<HostingStorage> {
  if (!isDatabase(place)) return openDirectoryStorage(place, options);
  const { openPostgresStore } = await import('@lic/hosting-postgres');
  return openSharedStorage(await openPostgresStore(place, options), options);
}
