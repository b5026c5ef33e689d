import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { errorCode, LicError } from '@lic/interfaces';
import type postgres from 'postgres';

/** The parameters of a URL, with the variable that libpq reads in the place of each. */
const variables = {
  host: 'PGHOST',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  channel_binding: 'PGCHANNELBINDING',
  sslmode: 'PGSSLMODE',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
};

/** The parameter `pool_max_conns` has its name from pgx. libpq has no pool, and so no variable for it. */
const parameterNames = [...Object.keys(variables), 'pool_max_conns'];

type Parameters = Partial<Record<string, string>>;

/** How to reach a database. */
export interface Settings {
  /** The URL without user, password and parameters. */
  readonly name: string;
  /** The driver's options for each host. */
  readonly hosts: readonly (postgres.Options & { readonly host: string[]; readonly connect_timeout: number })[];
  /** The most connections that one process may hold, from the URL's `pool_max_conns`: 3 to 1000, and 21 by default. */
  readonly connectionsMax: number;
}

/**
 * Reads a URL as libpq does. The driver's own parser differs: its default is no TLS, it ignores `PGSSLROOTCERT`, and it
 * sends unknown parameters to the server, whose errors quote them. No error here quotes the URL.
 */
export function settingsOf(url: string, env: Parameters = process.env): Settings {
  const defaults = Object.entries(variables).map(([name, variable]) => [name, env[variable] || undefined] as const);
  const given: Parameters = { ...Object.fromEntries(defaults), ...parametersOf(url) };
  const { host = 'localhost', port = '', dbname, channel_binding: binding = 'prefer', options } = given;
  const [names, ports, timeout] = [host.split(','), port.split(','), Number(given.connect_timeout ?? 3)];
  if (!ports.every((one) => /^\d*$/.test(one) && Number(one) < 65_536) || ![1, names.length].includes(ports.length))
    throw invalid('has an invalid port');
  if (!(timeout > 0)) throw invalid('needs a connect_timeout above 0');
  if (binding !== 'disable' && binding !== 'prefer' && binding !== 'require')
    throw invalid('has an invalid channel_binding');
  const connectionsMax = connectionsMaxOf(given.pool_max_conns);
  const ssl = tlsOf(given);
  const hosts = names.map(
    (name, index) =>
      ({
        host: [name || 'localhost'],
        port: Number((ports[index] ?? ports[0]) || 5432),
        database: dbname,
        user: given.user,
        password: given.password,
        ssl: name.startsWith('/') ? false : ssl,
        channel_binding: binding,
        connect_timeout: timeout,
        target_session_attrs: 'primary',
        connection: { application_name: given.application_name ?? 'lic', ...(options !== undefined && { options }) },
      }) satisfies postgres.Options,
  );
  const addresses = hosts.map(
    ({ host: [name = ''], port: number }) =>
      `${name.includes(':') ? `[${name}]` : encodeURIComponent(name)}${number === 5432 ? '' : `:${number}`}`,
  );
  return { name: `postgres://${addresses.join(',')}/${dbname ?? ''}`, hosts, connectionsMax };
}

function connectionsMaxOf(text = '21'): number {
  const count = Number(text);
  if (!/^\d+$/.test(text) || count < 3 || count > 1000) throw invalid('needs a pool_max_conns from 3 to 1000');
  return count;
}

function parametersOf(url: string): Parameters {
  // An "@" after the hosts means that a password has a "/" or "?", so that its start would be taken for a host.
  const parts = /^postgres(?:ql)?:\/\/(?:([^:/?]*)(?::([^/?]*))?@)?([^@/?]*)(?:\/([^@?]*))?(?:\?([^@]*))?$/i.exec(url);
  if (parts === null) throw invalid('is not of the form postgres://USER:PASSWORD@HOST:PORT,HOST:PORT/DATABASE');
  const [, user, password, authority = '', dbname, query = ''] = parts;
  const hosts = authority.split(',').map((one) => /^(?:\[(.*)\]|([^:]*))(?::(.*))?$/s.exec(one) ?? []);
  const host = hosts.map(([, address, name]) => address ?? name).join();
  const port = hosts.some((one) => one[3]) ? hosts.map((one) => one[3]).join() : undefined;
  const pairs = query
    .split('&')
    .filter((pair) => pair !== '')
    .map((pair) => pair.split(/=(.*)/s));
  const found: Parameters = {};
  for (const [name = '', value] of [...Object.entries({ user, password, host, port, dbname }), ...pairs]) {
    if (!parameterNames.includes(name) || (name !== 'password' && /password=/i.test(value ?? '')))
      throw invalid(`has a misplaced parameter, or one other than ${parameterNames.join(', ')}`);
    try {
      if (value) found[name] = decodeURIComponent(value);
    } catch {
      throw invalid('has a "%" that is not percent-encoded');
    }
  }
  return found;
}

function tlsOf({ sslrootcert, sslmode, sslcert, sslkey }: Parameters): postgres.SSL {
  const isSystem = sslrootcert === 'system';
  const mode = sslmode ?? (isSystem ? 'verify-full' : 'prefer');
  if (!/^(?:disable|allow|prefer|require|verify-ca|verify-full)$/.test(mode)) throw invalid('has an invalid sslmode');
  if (isSystem && mode !== 'verify-full') throw invalid('needs sslmode=verify-full for sslrootcert=system');
  if (mode === 'disable') return false;
  if ((mode === 'allow' || mode === 'prefer') && sslcert === undefined) return 'prefer';
  const usual = join(homedir(), '.postgresql', 'root.crt');
  const ca = isSystem ? undefined : fileOf('sslrootcert', sslrootcert ?? (existsSync(usual) ? usual : undefined));
  const files = { ca, cert: fileOf('sslcert', sslcert), key: fileOf('sslkey', sslkey) };
  if (mode === 'verify-full') return { ...files, rejectUnauthorized: true };
  if (mode === 'verify-ca' && ca === undefined) throw invalid('needs sslrootcert for sslmode=verify-ca');
  return { ...files, rejectUnauthorized: ca !== undefined, checkServerIdentity: () => undefined };
}

function fileOf(parameter: string, path: string | undefined): Buffer | undefined {
  try {
    return path === undefined ? undefined : readFileSync(path);
  } catch (error) {
    throw new LicError('USAGE', `The database's ${parameter}, ${path}, can't be read: ${errorCode(error)}.`);
  }
}

function invalid(problem: string): LicError {
  return new LicError(
    'USAGE',
    `The database's URL, with the PG variables, ${problem}. Percent-encode any of @/?&% in a value.`,
  );
}
