import { resolve } from 'node:path';
import { typedCommand } from '../own-command.ts';
import { quoted } from '../triad/typed-path.ts';
import { debianService } from './debian-service.ts';

/** What an administrator types to start the server with this configuration. */
export function startCommand(configPath: string): string {
  const service = debianService(resolve(configPath));
  return service === undefined
    ? `${typedCommand()} serve -c ${quoted(configPath)}`
    : `sudo systemctl enable --now ${service.unit}`;
}
