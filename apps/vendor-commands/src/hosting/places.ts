import { directoryMailboxes, directoryPlace, type Mailboxes, type StoragePlace } from '@lic/hosting/internal';
import { runtime } from '@lic/runtime';
import { isDatabase } from './open-storage.ts';

/** The source or the target of a copy. */
export async function placeAt(place: string): Promise<StoragePlace> {
  if (!isDatabase(place)) return directoryPlace(place, runtime);
  const { postgresPlace } = await import('@lic/hosting-postgres');
  return postgresPlace(place, runtime);
}

/** The way to the processes that have this `--data`. */
export async function mailboxesAt(place: string): Promise<Mailboxes> {
  if (!isDatabase(place)) return directoryMailboxes(place);
  const { postgresMailboxes } = await import('@lic/hosting-postgres');
  return postgresMailboxes(place, runtime);
}
