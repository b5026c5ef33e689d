import { isLicError } from '@lic/interfaces';
import { orError } from '../errors/errors.ts';
import { checkOptions } from '../options/arguments.ts';
import { namesOf } from '../options/option-names.ts';
import { markOrigin } from '../options/servers-origin.ts';
import { parseServers } from './parse-servers.ts';
import { type Environment, locationsOf, notConfigured } from './setting-locations.ts';

/** Options of {@link serversFrom}. */
export interface ServersFromOptions {
  /** The vendor's name, as in its licenses. */
  readonly vendor: string;
  /** The addresses to return if no setting names a server. Default: the call throws `SERVERS_NOT_CONFIGURED`. */
  readonly fallback?: readonly string[];
  /** The environment variables to read. Default: `process.env`. */
  readonly env?: Environment;
}

const optionNames = namesOf<ServersFromOptions>({ vendor: true, fallback: true, env: true });

/**
 * Finds the addresses of the site's license servers.
 *
 * For the vendor `acme`, it uses the first of these settings that names a server, in the syntax of
 * {@link parseServers}:
 *
 * - the variable `ACME_LICENSE_SERVERS`, then `LIC_SERVERS`
 * - the file `acme/license-servers.conf` in the user's directory, then in the machine's
 * - the file `lic/license-servers.conf` in the same directories
 *
 * | System | User's directory | Machine's directory |
 * |---|---|---|
 * | Linux and other Unix | `$XDG_CONFIG_HOME`, else `~/.config` | `/etc` |
 * | macOS | `~/Library/Application Support` | `/Library/Application Support` |
 * | Windows | `%APPDATA%` | `%ProgramData%` |
 *
 * A client's errors about these servers name the setting. Prefer the option {@link SourceOptions.vendor}, with which
 * the client tries every setting and also accepts license files.
 *
 * @throws `SERVERS_NOT_CONFIGURED` if no setting names a server or a file can't be read, `ADDRESS_INVALID` for a
 * malformed entry, or `INVALID_ARGUMENT`.
 */
export function serversFrom(options: ServersFromOptions): readonly string[] {
  checkOptions(options, 'serversFrom', optionNames);
  const locations = locationsOf(options.vendor, options.env);
  let failure: Error | undefined;
  for (const { name, isGeneral, read } of locations) {
    const servers = orError(() => parseServers(read(), name));
    if (isLicError(servers)) {
      // A general setting may name another vendor's license files.
      if (!isGeneral) throw servers;
      failure ??= servers;
    } else if (servers.length > 0) {
      return markOrigin(servers, isGeneral ? `${name}, which ${locations[0]?.name} would override` : name);
    }
  }
  if (failure !== undefined || options.fallback === undefined) throw failure ?? notConfigured(locations);
  return options.fallback;
}
