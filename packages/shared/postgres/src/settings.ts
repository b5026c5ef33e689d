import type postgres from 'postgres';
import { type Environment, invalidUrl, isSocket, type Parameters, withVariables } from './parameters.ts';
import { tlsOf } from './tls.ts';
import { parseUrl } from './url.ts';

const defaultPort = 5432;

/** The methods that libpq's `require_auth` can name. */
const authenticationMethods = ['password', 'md5', 'gss', 'sspi', 'scram-sha-256', 'none'];

/** How to reach a database. */
export interface Settings {
  /** The URL without user, password and parameters. */
  readonly name: string;
  /** The driver's options for each host. */
  readonly hosts: readonly (postgres.Options & { readonly host: string[]; readonly connect_timeout: number })[];
  /** The most connections that one process may hold, from the URL's `pool_max_conns`: 3 to 1000, and 21 by default. */
  readonly connectionsMax: number;
}

interface Address {
  /** A name, an IP address, or the directory of a Unix socket. */
  readonly host: string;
  readonly port: number;
}

/**
 * Reads a URL as libpq does, but verifies remote hosts by default. The driver's own parser differs: its default is no
 * TLS, it ignores `PGSSLROOTCERT`, and it sends unknown parameters to the server, whose errors quote them.
 *
 * @throws `USAGE`. No error quotes the URL.
 */
export function settingsOf(url: string, env: Environment = process.env): Settings {
  const parameters = withVariables(parseUrl(url), env);
  const addresses = addressesOf(parameters);
  const shared = {
    database: parameters.dbname,
    user: parameters.user,
    password: parameters.password,
    channel_binding: channelBindingOf(parameters),
    require_auth: requiredAuthenticationOf(parameters),
    connect_timeout: timeoutSecondsOf(parameters),
    target_session_attrs: 'primary',
    connection: sessionSettingsOf(parameters),
  } satisfies postgres.Options;

  return {
    name: `postgres://${addresses.map(formatAddress).join(',')}/${parameters.dbname ?? ''}`,
    hosts: addresses.map(({ host, port }) => {
      // A socket has no TLS, but invalid parameters are still refused.
      const ssl = tlsOf(host, parameters);
      return { ...shared, host: [host], port, ssl: isSocket(host) ? false : ssl };
    }),
    connectionsMax: connectionsMaxOf(parameters),
  };
}

/** Pairs the hosts with their ports. A single port applies to all hosts. */
function addressesOf({ host = '', port = '' }: Parameters): Address[] {
  const hosts = host.split(',');
  const ports = port.split(',').map(portOf);
  return hosts.map((name, index) => {
    const ownPort = ports.length === 1 ? ports[0] : ports[index];
    if (ownPort === undefined || ports.length > hosts.length) throw invalidUrl('has an invalid port');
    return { host: name || 'localhost', port: ownPort };
  });
}

function portOf(text: string): number {
  if (text === '') return defaultPort;
  if (!/^\d+$/.test(text) || Number(text) > 65_535) throw invalidUrl('has an invalid port');
  return Number(text);
}

function formatAddress({ host, port }: Address): string {
  const name = host.includes(':') ? `[${host}]` : encodeURIComponent(host);
  return port === defaultPort ? name : `${name}:${port}`;
}

function channelBindingOf({ channel_binding: binding = 'prefer' }: Parameters): 'disable' | 'prefer' | 'require' {
  if (binding === 'disable' || binding === 'prefer' || binding === 'require') return binding;
  throw invalidUrl('has an invalid channel_binding');
}

/** The list names either the methods that the server may ask for, or, each after a "!", those that it may not. */
function requiredAuthenticationOf({ require_auth: list }: Parameters): string | undefined {
  if (list === undefined) return undefined;
  const prefix = list.startsWith('!') ? '!' : '';
  const allowed = authenticationMethods.map((method) => `${prefix}${method}`);
  if (list.split(',').every((method) => allowed.includes(method.trim()))) return list;
  throw invalidUrl('has an invalid require_auth');
}

function timeoutSecondsOf({ connect_timeout: text = '3' }: Parameters): number {
  const seconds = Number(text);
  if (seconds > 0) return seconds;
  throw invalidUrl('requires a connect_timeout above 0');
}

/** What the server is told at the start of a connection. */
function sessionSettingsOf({ application_name = 'lic', options }: Parameters): Record<string, string> {
  return options === undefined ? { application_name } : { application_name, options };
}

function connectionsMaxOf({ pool_max_conns: text = '21' }: Parameters): number {
  const count = Number(text);
  if (!/^\d+$/.test(text) || count < 3 || count > 1000)
    throw invalidUrl('requires a pool_max_conns between 3 and 1000');
  return count;
}
