import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type HostingStorage, openDirectoryStorage, openSharedStorage } from '@lic/hosting';
import { type Inbox, openDirectoryInbox, sharedInbox } from '@lic/hosting/internal';
import type { Logger, Runtime } from '@lic/interfaces';
import { mistakeInDirectory } from '@lic/vendor/internal';

interface StorageOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Says that the data was restored, so that every customer's server recovers. */
  readonly isRestored?: boolean | undefined;
}

interface OpenedStorage {
  readonly storage: HostingStorage;
  /** Opens the place where the vendor's commands leave their requests for this process. */
  readonly openInbox: () => Promise<Inbox>;
}

/**
 * Whether a place that a user has named is a database, and not a directory. Never print a database's place, which may
 * hold a password: a storage's `name` has none.
 *
 * @throws `USAGE` if it is neither, since a mistyped URL must not become an empty directory.
 */
export function isDatabase(place: string): boolean {
  // With an unset variable for the URL, each process would grant all seats from its own current directory.
  if (place.trim() === '') throw usageError('Specify a directory, or a URL that begins with postgres://.');
  if (/^\s*postgres(?:ql)?:/i.test(place)) return true;
  const mistake = mistakeInDirectory(place);
  if (mistake === undefined) return false;
  throw usageError(
    `The data location for hosted seats looks like ${mistake}. Set --data or LIC_HOSTING_DATA to a directory on this machine, or to a database URL that begins with postgres://. If the value really is a directory name, prefix it with ./ (as in ./NAME).`,
  );
}

/** Opens the directory or the database that `--data` names. The caller closes the storage. */
export async function openStorage(place: string, options: StorageOptions): Promise<OpenedStorage> {
  if (!isDatabase(place))
    return { storage: await openDirectoryStorage(place, options), openInbox: () => openDirectoryInbox(place) };
  const { openPostgresStore } = await import('@lic/hosting-postgres');
  const store = await openPostgresStore(place, options);
  const storage = await openSharedStorage(store, options);
  return { storage, openInbox: async () => sharedInbox(store, storage.sharing) };
}
