import { stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { carriedBackupPath } from '@lic/common/src/config/data-paths.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';

/** Where `lic setup` keeps the backup of hosted seats until it is restored, beside the server's configuration. */
export const movingDirectory = (configDirectory: string): string => join(configDirectory, 'moving-from-hosting');

/** Throws `CONFIG_INVALID` while `lic setup` has yet to restore a backup: the server would form a triad without it. */
export async function checkNotMoving(config: string, data: string): Promise<void> {
  const carried = carriedBackupPath(data);
  if ((await stat(carried).catch(() => undefined)) !== undefined)
    throw usageError(
      `The data of your single server (${carried}) has not been carried over yet. Rerun \`lic setup\` to finish.`,
      'CONFIG_INVALID',
    );
  const directory = movingDirectory(dirname(config));
  if ((await stat(directory).catch(() => undefined)) === undefined) return;
  throw usageError(
    `The backup of your hosted seats (${directory}) has not been restored yet. Rerun \`lic setup\` to restore it. If the move to your own servers was cancelled, remove the backup directory instead.`,
    'CONFIG_INVALID',
  );
}
