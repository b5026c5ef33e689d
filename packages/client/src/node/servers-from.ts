import { isLicError } from '@lic/interfaces';
import { orError } from '../errors.ts';
import { checkOptions } from '../options/arguments.ts';
import { namesOf } from '../options/option-names.ts';
import { knownOrigins } from '../options/servers-origin.ts';
import { parseServers } from './parse-servers.ts';
import { type Environment, notConfigured, placesOf } from './setting-places.ts';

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

/**
 * The license servers of this site, for `createClient`: from `ACME_LICENSE_SERVERS` for the vendor `acme`, else from
 * `LIC_SERVERS`, else from the first standard file that names a server. The client's errors name that variable or file.
 * Throws `SERVERS_NOT_CONFIGURED`, `ADDRESS_INVALID` or `INVALID_ARGUMENT`.
 */
export function serversFrom(options: ServersFromOptions): readonly string[] {
  checkOptions(options, 'serversFrom', optionNames);
  const places = placesOf(options.vendor, options.env);
  let failure: Error | undefined;
  for (const { name, isGeneral, read } of places) {
    const servers = orError(() => parseServers(read(), name));
    if (isLicError(servers)) {
      // A general setting may name another vendor's license files.
      if (!isGeneral) throw servers;
      failure ??= servers;
    } else if (servers.length > 0) {
      knownOrigins.set(servers, isGeneral ? `${name}, which ${places[0]?.name} would override` : name);
      return servers;
    }
  }
  if (failure !== undefined || options.fallback === undefined) throw failure ?? notConfigured(places);
  return options.fallback;
}
