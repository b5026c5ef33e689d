import { stat } from 'node:fs/promises';
import { nearestExisting } from '@lic/common/src/files/nearest-existing.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';

/** Says how to run `command` if this is root in another user's directory, since the server could not read root's files. */
export async function wrongUserAdvice(data: string, command: string): Promise<string | undefined> {
  const directory = nearestExisting(data);
  const { uid } = await stat(directory);
  if (process.geteuid?.() !== 0 || uid === 0) return undefined;
  return `${directory} belongs to the user with id ${uid}. Run this command as that user, for example: ${services.commands.asServiceAccount(command)}`;
}
