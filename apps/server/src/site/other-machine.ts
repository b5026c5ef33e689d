import { resolve } from 'node:path';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { siteCommand } from '@lic/common/src/system/services/standard-place.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { endpointOf } from '@lic/core/internal';
import { isLicError, LicError } from '@lic/interfaces';
import { readRecord } from './local-site.ts';

/**
 * The way out of `HOST_ID_MISMATCH` for a server that `lic setup` has configured, whose files were restored or cloned
 * onto this machine. Undefined for any other server.
 */
export async function otherMachineAdvice(path: string, config: ServerConfig): Promise<string | undefined> {
  const record = await readRecord(path).catch(() => undefined);
  if (record === undefined) return undefined;
  const first = firstConfigPath(resolve(path), config);
  const list = config.servers?.flatMap(({ addresses }) => addresses.slice(0, 1).map(endpointOf)).join();
  // The record has only the hash of the license key.
  const setup = `${typedCommand()} setup ${quoted(record.url)} KEY --servers ${quoted(list ?? 'HOSTS')}`;
  return `To register this machine, run the following command with your license key, and include the machine's address in the list: ${siteCommand(setup, first)}`;
}

/** Adds that advice to an error with the code `HOST_ID_MISMATCH`. Any other error is returned as it is. */
export async function withOtherMachineAdvice(error: unknown, path: string, config: ServerConfig): Promise<unknown> {
  if (!isLicError(error, 'HOST_ID_MISMATCH')) return error;
  const advice = await otherMachineAdvice(path, config);
  return advice === undefined
    ? error
    : new LicError(error.code, `${error.message} ${advice}`, { details: error.details });
}
