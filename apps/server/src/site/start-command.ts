import { resolve } from 'node:path';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { managedServiceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { quoted } from '@lic/common/src/system/shell-words.ts';
import { LicError } from '@lic/interfaces';

/**
 * For servers that start with empty data directories and without `--new` (guarantee M1 Forming).
 */
export const openingDelayNote =
  'After the first start, checkouts are delayed for slightly longer than one lease (73 s by default), because clients might still hold seats from earlier servers.';

/** The command that starts the server with this configuration. */
export function startCommand(config: string): string {
  const service = managedServiceOf(config);
  return service === undefined ? `${typedCommand()} serve -c ${quoted(config)}` : services.commands.enable(service);
}

/** Starts the service of this configuration, now and at every boot. Throws the reason of a failure. */
export function startService(config: string, { identity, data }: Pick<ServerConfig, 'identity' | 'data'>): void {
  const path = resolve(config);
  for (const secret of [identity, data]) services.assertPrivate(path, secret);
  services.install(path);
  services.start(path);
}

/** The error for a server that was started, but does not answer. */
export function notResponding(config: string): LicError {
  const service = managedServiceOf(config);
  const how = service === undefined ? '.' : `: ${services.commands.showLog(service)}`;
  return new LicError('NO_SERVER', `This server is not responding. Check its log${how}`);
}
