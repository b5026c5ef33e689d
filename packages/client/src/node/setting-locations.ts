import { readFileSync, statSync } from 'node:fs';
import { dirname, posix, resolve, win32 } from 'node:path';
import { decodeLicenseFile } from '@lic/core/internal';
import { errorCode, errorMessage } from '@lic/interfaces';
import { serversVariable } from '@lic/protocol/internal';
import { ClientError } from '../errors/errors.ts';
import { mustBe } from '../options/arguments.ts';
import { homeDirectory } from './directories.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export const serverFileBytesMax = 65_536;

/** A variable or file that may have a setting. */
export interface SettingLocation {
  /** The variable's name or the file's path. */
  readonly name: string;
  /** Whether the products of all vendors read this location. */
  readonly isGeneral: boolean;
  /** The file's directory. */
  readonly directory?: string;
  /** Reads the setting's text. Throws `SERVERS_NOT_CONFIGURED` if its file is unreadable. */
  readonly read: () => string;
}

export const isVendorName = (vendor: unknown): vendor is string =>
  typeof vendor === 'string' && /^[a-z\d][\w.-]*$/i.test(vendor);

/** The locations of a vendor's settings, in the order of their use. Throws `INVALID_ARGUMENT`. */
export function locationsOf(vendor: string, env: Environment = process.env): readonly SettingLocation[] {
  if (!isVendorName(vendor)) throw mustBe('vendor', "the vendor's name as in its licenses, such as 'acme'", vendor);
  const variables = [serversVariable(vendor), 'LIC_SERVERS'];
  return [
    ...variables.map((name, at) => ({ name, isGeneral: at > 0, read: () => env[name] ?? '' })),
    ...serverFiles(vendor, process.platform, env).map((name, at, { length }) => ({
      name,
      isGeneral: at >= length / 2,
      directory: dirname(name),
      read: () => readList(name),
    })),
  ];
}

/** Builds the error that says where a setting goes. `directories` are the license directories that were searched. */
export function notConfigured(locations: readonly SettingLocation[], directories: readonly string[] = []): ClientError {
  const files = locations.filter(({ directory }) => directory !== undefined).map(({ name }) => name);
  const variables = locations.map(({ name }) => name).filter((name) => !files.includes(name));
  const license = directories.length === 0 ? '' : ` If you have a license file, put it in ${directories.join(' or ')}.`;
  return new ClientError(
    'SERVERS_NOT_CONFIGURED',
    `No license servers are configured. Set ${variables[0]} to their names, separated by commas, or list them in one of these files: ${files.join(', ')}.${license}`,
    { variables, files },
  );
}

/** The files to search, in order: vendor-specific before generic, and the user's before the machine's. */
export function serverFiles(vendor: string, platform: string, env: Environment): readonly string[] {
  return [vendor, 'lic'].flatMap((name) => inSettings(`${name}/license-servers.conf`, platform, env));
}

/** The user's license directory if the user has a home, and then the machine's. */
export function licenseDirectories(vendor: string): readonly string[] {
  return inSettings(`${vendor}/licenses`, process.platform, process.env).map((path) => resolve(path));
}

function inSettings(name: string, platform: string, env: Environment): readonly string[] {
  const path = platform === 'win32' ? win32 : posix;
  return settingsDirectories(platform, env).flatMap((directory) => (directory ? path.join(directory, name) : []));
}

function settingsDirectories(platform: string, env: Environment): readonly (string | undefined)[] {
  if (platform === 'win32') return [env['APPDATA'], env['ProgramData'] || 'C:\\ProgramData'];
  const home = homeDirectory(env);
  if (platform === 'darwin') return [home && `${home}/Library/Application Support`, '/Library/Application Support'];
  return [env['XDG_CONFIG_HOME'] || (home && `${home}/.config`), '/etc'];
}

/**
 * Reads a settings file. The text is empty if the file is missing, or in a directory that this user may not enter, such
 * as a license server's.
 */
function readList(file: string): string {
  let isFound = false;
  try {
    const stats = statSync(file);
    isFound = true;
    if (!stats.isFile() || stats.size > serverFileBytesMax)
      throw new Error(`it is not a file of at most ${serverFileBytesMax} bytes`);
    return decodeLicenseFile(readFileSync(file), 'its content');
  } catch (cause) {
    if (!isFound && ['ENOENT', 'ENOTDIR', 'EACCES'].includes(errorCode(cause))) return '';
    const message = `The list of license servers in ${file} can't be read: ${errorMessage(cause).replace(/\.$/, '')}.`;
    throw new ClientError('SERVERS_NOT_CONFIGURED', message, { files: [file] }, cause);
  }
}
