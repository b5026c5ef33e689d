import { isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import type { LicenseServer } from '@lic/core';
import { licenseServerSchema } from '@lic/core/internal';
import { isLoopback, withoutScheme } from '@lic/runtime/internal/addresses';
import { usageError } from '../system/usage-error.ts';
import { hostIn, isDialable, isPlugInAddress, portIn } from './address.ts';

/** An entry of `servers` in a configuration. */
export interface AddressedServer {
  readonly name: string;
  readonly addresses: string[];
}

/** The default port of a machine's first server. */
export const firstPort = 7411;

const bracketed = (host: string): string => (isIPv6(host) ? `[${host}]` : host);

/**
 * Parses a list with one entry per server (a host, `host:port`, `port@host` or an address), and gives each server its
 * TLS addresses. A missing port is taken from the license.
 *
 * @param hasWeb Each server also listens on `wss`, at the next port.
 */
export function addressServers(
  list: string,
  servers: readonly Pick<LicenseServer, 'name' | 'address'>[],
  hasWeb: boolean,
): AddressedServer[] {
  const typed = list.split(',').map((text) => text.trim());
  if (typed.length !== servers.length)
    throw usageError(
      `Expected one address for each of ${servers.map(({ name }) => name).join(', ')}, separated by commas.`,
    );
  const addressed = servers.map(({ name, address }, at) => ({
    name,
    addresses: addressesOf(typed[at] ?? '', portIn(address), hasWeb),
  }));
  const endpoints = addressed.flatMap(({ addresses }) => addresses.map(withoutScheme));
  const twice = endpoints.find((endpoint, at) => endpoints.indexOf(endpoint) !== at);
  if (twice === undefined) return addressed;
  const hint = hasWeb ? ' Each uses its port and the next higher port, unless --no-web is given.' : '';
  throw usageError(`Two servers would listen on ${twice}.${hint}`);
}

/** Throws `USAGE` for the address of a plug-in, since a set-up can't know which ports and interfaces that needs. */
export function refusePlugInAddress(address: string): void {
  if (!isPlugInAddress(address)) return;
  throw usageError(
    `This command sets up only tls:// and wss:// addresses, not ${address}. Pass --servers with host:port for each server, and then edit \`listen\` and \`servers\` in the configuration.`,
  );
}

function addressesOf(text: string, defaultPort: number, hasWeb: boolean): string[] {
  refusePlugInAddress(text);
  const endpoint = bracketed(text.replace(/^(?:tcp|tls|wss?):\/\//, '').replace(/^(\d+)@(.+)/, '$2:$1'));
  const isWebSocket = /^wss?:\/\//.test(text);
  const first = `${isWebSocket ? 'wss' : 'tls'}://${/:\d+$/.test(endpoint) ? endpoint : `${endpoint}:${defaultPort}`}`;
  const addresses =
    hasWeb && !isWebSocket ? [first, `wss://${bracketed(hostIn(first))}:${portIn(first) + 1}`] : [first];
  if (addresses.every(isDialable)) return addresses;
  throw usageError(`${JSON.stringify(text)} is not the address of a server: expected host, host:port or port@host.`);
}

/** The address that this machine tells the vendor, from `--address` or else from its host name. */
export function requestedAddress(typed: string | undefined): string {
  if (typed === undefined) return `tls://${hostname()}:${firstPort}`;
  const [address = ''] = typed.includes('://') ? [typed] : addressesOf(typed, firstPort, false);
  const schema = licenseServerSchema.shape.address;
  if (schema.safeParse(address).success) return address;
  throw usageError(`--address must be ${schema.description}.`);
}

/**
 * The address to bind for an advertised address. It covers all interfaces, unless the address is on loopback or `bind`
 * names an interface.
 */
export function listenAddress(advertised: string, bind?: string): string {
  const host = hostIn(advertised);
  const everywhere = isIPv6(host) ? '::' : '0.0.0.0';
  const bound = bind ?? (isLoopback(host) ? host : everywhere);
  return advertised.replace(/\/\/.*:/, `//${bracketed(bound)}:`);
}

/** The address at which this machine reaches an address that it has bound. */
export function localAddress(bound: string): string {
  return bound.replace('//0.0.0.0:', '//127.0.0.1:').replace('//[::]:', '//[::1]:');
}
