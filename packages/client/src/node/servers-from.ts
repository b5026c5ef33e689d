import { readFileSync, statSync } from 'node:fs';
import { posix, win32 } from 'node:path';
import { decodeText, errorCode, errorMessage } from '@lic/interfaces';
import { ClientError } from '../errors.ts';
import { checkOptions, mustBe } from '../options/arguments.ts';
import { namesOf } from '../options/option-names.ts';
import { parseServers } from './parse-servers.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Options of {@link serversFrom}. */
export interface ServersFromOptions {
  /** The vendor's name, as in its licenses. */
  readonly vendor: string;
  /** Returned if the site names no servers. Default: that is an error. */
  readonly fallback?: readonly string[];
  /** Default: `process.env`. */
  readonly env?: Environment;
}

const optionNames = namesOf<ServersFromOptions>({ vendor: true, fallback: true, env: true });

export const serverFileBytesMax = 65_536;

/**
 * The license servers of this site, for `createClient`: from `ACME_LICENSE_SERVERS` for the vendor `acme`, else from
 * `LIC_SERVERS`, else from the first standard file that names a server. Throws `SERVERS_NOT_CONFIGURED`,
 * `ADDRESS_INVALID` or `INVALID_ARGUMENT`.
 */
export function serversFrom(options: ServersFromOptions): readonly string[] {
  checkOptions(options, 'serversFrom', optionNames);
  const servers = findSetting(options, parseServers, ({ length }) => length > 0) ?? options.fallback;
  if (servers === undefined) throw notConfigured(options);
  return servers;
}

function placesOf({ vendor, env = process.env }: ServersFromOptions) {
  if (typeof vendor !== 'string' || !/^[a-z\d][\w.-]*$/i.test(vendor))
    throw mustBe('vendor', "the vendor's name as in its licenses, such as 'acme'", vendor);
  const variables = [`${vendor.toUpperCase().replace(/\W/g, '_')}_LICENSE_SERVERS`, 'LIC_SERVERS'];
  return { env, variables, files: serverFiles(vendor, process.platform, env) };
}

/** The content of the first variable or standard file that has an entry. */
export function findSetting<Parsed>(
  options: ServersFromOptions,
  parse: (text: string, source: string) => Parsed,
  hasEntry: (parsed: Parsed) => boolean,
): Parsed | undefined {
  const { env, variables, files } = placesOf(options);
  for (const source of [...variables, ...files]) {
    const parsed = parse(variables.includes(source) ? (env[source] ?? '') : readList(source), source);
    if (hasEntry(parsed)) return parsed;
  }
  return undefined;
}

export function notConfigured(options: ServersFromOptions): ClientError {
  const { variables, files } = placesOf(options);
  return new ClientError(
    'SERVERS_NOT_CONFIGURED',
    `No license servers are configured. Set ${variables[0]} to their names, separated by commas, or write them into one of these files: ${files.join(', ')}.`,
    { variables, files },
  );
}

/** The files to search, in order: vendor-specific before generic, and the user's before the machine's. */
export function serverFiles(vendor: string, platform: string, env: Environment): readonly string[] {
  const path = platform === 'win32' ? win32 : posix;
  const directories = settingsDirectories(platform, env).flatMap((directory) => directory || []);
  return [vendor, 'lic'].flatMap((name) =>
    directories.map((directory) => path.join(directory, name, 'license-servers.conf')),
  );
}

function settingsDirectories(platform: string, env: Environment): readonly (string | undefined)[] {
  const home = env['HOME'];
  if (platform === 'win32') return [env['APPDATA'], env['ProgramData'] || 'C:\\ProgramData'];
  if (platform === 'darwin') return [home && `${home}/Library/Application Support`, '/Library/Application Support'];
  return [env['XDG_CONFIG_HOME'] || (home && `${home}/.config`), '/etc'];
}

/** Empty if the file is missing, or in a directory that this user may not enter, such as a license server's. */
function readList(file: string): string {
  let isFound = false;
  try {
    const stats = statSync(file);
    isFound = true;
    if (!stats.isFile() || stats.size > serverFileBytesMax)
      throw new Error(`it is not a file of at most ${serverFileBytesMax} bytes`);
    return decodeText(readFileSync(file), 'its content').text;
  } catch (cause) {
    if (!isFound && ['ENOENT', 'ENOTDIR', 'EACCES'].includes(errorCode(cause))) return '';
    const message = `The list of license servers in ${file} can't be read: ${errorMessage(cause).replace(/\.$/, '')}.`;
    throw new ClientError('SERVERS_NOT_CONFIGURED', message, { files: [file] }, cause);
  }
}
