import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { packagedService } from '../../config/packaged-service.ts';
import { typedCommand } from '../../system/own-command.ts';
import { isCustomBuild } from '../../system/plug-ins.ts';
import { quoted } from '../../system/shell-words.ts';

/**
 * For servers that start with empty data directories and without `--new` (guarantee M1 Forming).
 */
export const openingDelayNote =
  'After the first start, checkouts are delayed for slightly longer than one lease (73 s by default), because clients might still hold seats from earlier servers.';

/** The systemd unit of this configuration. A container has the packages' paths, but not their units. */
export function unitOf(
  configPath: string,
  hasUnits = existsSync('/lib/systemd/system/lic.service'),
): string | undefined {
  // The units start the stock command.
  if (isCustomBuild()) return undefined;
  return hasUnits ? packagedService(resolve(configPath))?.unit : undefined;
}

/** The command that starts the server with this configuration. */
export function startCommand(configPath: string, hasUnits?: boolean): string {
  const unit = unitOf(configPath, hasUnits);
  return unit === undefined
    ? `${typedCommand()} serve -c ${quoted(configPath)}`
    : `sudo systemctl enable --now ${unit}`;
}

/** Whether the service has started; undefined if there is none that this user may start. */
export function startService(config: string): boolean | undefined {
  const unit = unitOf(config);
  if (unit === undefined || process.geteuid?.() !== 0) return undefined;
  return spawnSync('systemctl', ['enable', '--now', unit], { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0;
}

/** Whether the service of this configuration has stopped. */
export function stopService(config: string): boolean {
  const unit = unitOf(config);
  if (unit === undefined) return false;
  return spawnSync('systemctl', ['stop', unit], { stdio: ['ignore', 'ignore', 'inherit'] }).status === 0;
}
