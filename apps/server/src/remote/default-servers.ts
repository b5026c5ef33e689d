import { existsSync } from 'node:fs';
import { debianFirstConfig } from '../config/debian-service.ts';

/** The servers of a `lic triad` on this machine. */
const triadAddresses = ['tcp://127.0.0.1:7411', 'tcp://127.0.0.1:7421', 'tcp://127.0.0.1:7431'];

/**
 * The addresses for a command that names no servers: those of `lic triad`, unless the Debian package's server has the
 * first port. That server usually accepts only TLS.
 */
export async function defaultServers(configPath = debianFirstConfig): Promise<readonly string[]> {
  if (!existsSync(configPath)) return triadAddresses;
  const { readServerConfig } = await import('../config/server-config.ts');
  const config = await readServerConfig(configPath).catch(() => undefined);
  // The package installs a configuration on every machine, but only servers have a license.
  if (config === undefined || !config.license.some((path) => existsSync(path))) return triadAddresses;
  const own = config.listen.find((address) => /^tls:.*:7411$/.test(address));
  return own === undefined ? triadAddresses : [own.replace(/\/\/(0\.0\.0\.0|\[::\]):/, '//127.0.0.1:')];
}
