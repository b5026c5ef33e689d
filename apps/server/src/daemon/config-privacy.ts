import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { restrictConfig, writePublicCopy } from '@lic/common/src/config/private-config.ts';
import { publicCopyState } from '@lic/common/src/config/public-copy.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { readText } from '@lic/common/src/files/read-file.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { errorCode, errorMessage, type Logger } from '@lic/interfaces';

const othersRead = 0o004;
const othersEnter = 0o001;

/**
 * What a server does for the configuration that it has just read, which somebody may have written by hand. It updates
 * the public copy, and closes a configuration that has a webhook's URL to other users. Never rejects.
 */
export async function keepConfigPrivate(path: string, config: ServerConfig, logger: Logger): Promise<void> {
  try {
    const text = await readText(path, fileKinds.configuration);
    const hasModes = process.platform !== 'win32';
    const isReachable = hasModes && ((await stat(dirname(path))).mode & othersEnter) !== 0;
    const isOpen = ((await stat(path)).mode & othersRead) !== 0;
    const hasSecret = config.alerts.webhooks.some(({ url }) => url !== undefined);
    const needsCopy = isReachable && (!isOpen || hasSecret);
    if (needsCopy || (await publicCopyState(path)) !== 'missing') await writePublicCopy(path, text);
    if (isReachable && hasSecret) await restrictConfig(path);
  } catch (error) {
    // A container's configuration is often mounted read-only, and has no other users.
    if (errorCode(error) === 'EROFS' && (await publicCopyState(path)) === 'missing') return;
    logger.warn('the configuration could not be made private, or its public copy could not be written', {
      reason: errorMessage(error),
      advice: `As the owner of the file or as an administrator, run: lic site protect -c ${quoted(resolve(path))}`,
    });
  }
}
