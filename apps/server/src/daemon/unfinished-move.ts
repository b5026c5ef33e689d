import { stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { usageError } from '../system/usage-error.ts';

/** Where `lic setup` keeps the backup of hosted seats until it is restored, beside the server's configuration. */
export const movingDirectory = (configDirectory: string): string => join(configDirectory, 'moving-from-hosting');

/** Throws `CONFIG_INVALID` while a backup of hosted seats waits, because the server would form a triad without it. */
export async function checkNotMoving(config: string): Promise<void> {
  const directory = movingDirectory(dirname(config));
  if ((await stat(directory).catch(() => undefined)) === undefined) return;
  throw usageError(
    `The backup of your hosted seats (${directory}) has not been restored yet. Rerun \`lic setup\` to restore it. If the move to your own servers was cancelled, remove the backup directory instead.`,
    'CONFIG_INVALID',
  );
}
