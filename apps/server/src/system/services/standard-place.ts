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
  return name === undefined || obstacleTo(config) !== undefined ? undefined : name;
}

/** Throws `USAGE` if a service for this configuration would collide with a server that is run in another way. */
export function refuseForeignService(config: string): void {
  const obstacle = obstacleTo(config);
  if (obstacle !== undefined) throw new LicError('USAGE', obstacle);
}

/**
 * Makes a directory in the standard place safe for secrets, before a command writes some. It leaves the permissions of
 * a server that lic's service does not run, whose account might lose access.
 */
export function prepareDirectory(directory: string): void {
  const config = resolve(directory, 'config.yaml');
  if (serviceOf(config) === undefined || obstacleTo(services.firstConfig) !== undefined) return;
  const isConfigured = existsSync(config) || existsSync(join(directory, 'lic.yaml'));
  if (isConfigured && ['absent', 'foreign'].includes(services.state(config))) return;
  refuseForeignService(config);
  services.prepare(config);
}

/** A command that reads the files of `lic setup`, as it must be typed for the site whose first configuration is `first`. */
export function siteCommand(command: string, first: string): string {
  return services.standardService(first)?.name === firstService
    ? services.commands.asAdministrator(command)
    : `${command} --dir ${quoted(dirname(first))}`;
}

/** All vendors' directories are inside the first one's, so its server matters to each of them. */
function obstacleTo(config: string): string | undefined {
  const { firstConfig } = services;
  const foreign = [...new Set([firstConfig, resolve(config)])].find((path) => services.state(path) === 'foreign');
  if (foreign !== undefined)
    return `The service ${serviceOf(foreign)} already exists and was not installed by lic. To keep it, pass --dir ${quoted(dirname(firstConfig))}. To replace it, stop and remove it, make sure that its configuration is ${foreign}, and run: ${services.commands.enable(serviceOf(foreign) ?? firstService)}`;
  // A new configuration beside it would share its identity key and its data directory.
  const other = join(dirname(firstConfig), 'lic.yaml');
  if (existsSync(other) && !existsSync(firstConfig))
    return `${other} already configures a server. To keep it as it is, pass --dir ${quoted(dirname(firstConfig))}. To run it as a service, stop it and rename the file to ${firstConfig}`;
  return undefined;
}
