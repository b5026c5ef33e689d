import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { LicError } from '@lic/interfaces';
import { isCustomBuild } from '../plug-ins.ts';
import { quoted } from '../shell-words.ts';
import { services } from './this-system.ts';

/** The name of the first vendor's service on every system. */
export const firstService = 'lic';

/** The service that this installation has for a configuration. A container has the packages' paths, but no services. */
export function serviceOf(config: string): string | undefined {
  // A service starts the stock command.
  if (isCustomBuild() || !services.isPackaged) return undefined;
  return services.standardService(resolve(config))?.name;
}

/** Like {@link serviceOf}, but undefined if the administrator runs the server in another way, such as with a wrapper. */
export function managedServiceOf(config: string): string | undefined {
  const name = serviceOf(config);
  if (name === undefined || isForeignSite()) return undefined;
  return services.state(resolve(config)) === 'foreign' ? undefined : name;
}

/** Prepares the standard place for a service. Throws, and changes nothing, if a server is run there in another way. */
export function prepareFirstService(): void {
  const { firstConfig } = services;
  const other = otherFirstConfig();
  // A second configuration would share its identity key and data. `prepare` explains how to replace a foreign service.
  if (other !== undefined && services.state(firstConfig) !== 'foreign')
    throw new LicError(
      'USAGE',
      `${other} already configures a server. To keep it as it is, pass --dir ${quoted(dirname(other))}. To run it as a service, stop it and rename the file to config.yaml.`,
    );
  services.prepare(firstConfig);
}

/**
 * Makes a directory in the standard place safe for secrets, before a command writes some. It leaves the permissions of
 * a server that lic's service does not run, whose account might lose access.
 */
export function prepareDirectory(directory: string): void {
  const config = resolve(directory, 'config.yaml');
  if (serviceOf(config) === undefined || isForeignSite()) return;
  const isConfigured = existsSync(config) || existsSync(join(directory, 'lic.yaml'));
  if (isConfigured && ['absent', 'foreign'].includes(services.state(config))) return;
  services.prepare(config);
}

/** A command that reads the files of `lic setup`, as it must be typed for the site whose first configuration is `first`. */
export function siteCommand(command: string, first: string): string {
  return services.standardService(first)?.name === firstService
    ? services.commands.asAdministrator(command)
    : `${command} --dir ${quoted(dirname(first))}`;
}

/** All vendors' directories are inside the first one's, so its server matters to each of them. */
function isForeignSite(): boolean {
  return services.state(services.firstConfig) === 'foreign' || otherFirstConfig() !== undefined;
}

/** A first configuration with the default name of `lic init`, which no service of lic uses. */
function otherFirstConfig(): string | undefined {
  const path = join(dirname(services.firstConfig), 'lic.yaml');
  return existsSync(path) && !existsSync(services.firstConfig) ? path : undefined;
}
