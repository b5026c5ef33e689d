import { schemeOf, withoutScheme } from '@lic/runtime/internal/addresses';
import { plugIns } from '../system/plug-ins.ts';
import { usageError } from '../system/usage-error.ts';

export const builtInSchemes: readonly string[] = ['tcp', 'tls', 'ws', 'wss'];

const endpointPattern = /^(?:\[[0-9a-f:.]+(?:%[\w.-]+)?\]|[\w.-]+):(\d{1,5})$/i;
const portMax = 65_535;

/** The expected form of an address, for errors. */
export function addressExpected(): string {
  const added = plugIns().schemes.map((scheme) => `, ${scheme}://`);
  return `expected tcp://host:port${added.join('')}, tls://, ws:// or wss:// (with an IPv6 address in brackets)`;
}

/** Whether a transport of a custom build serves this address. */
export function isPlugInAddress(address: string): boolean {
  return plugIns().schemes.some((scheme) => address.startsWith(`${scheme}://`));
}

/** Whether this command has a transport for the address's scheme. */
export function hasTransport(address: string): boolean {
  return builtInSchemes.includes(schemeOf(address) ?? '') || isPlugInAddress(address);
}

/** Returns the addresses from `source`, or throws `USAGE` if this command lacks the transport for one of them. */
export function requireTransports(addresses: readonly string[], source: string): readonly string[] {
  const foreign = addresses.find((address) => !hasTransport(address));
  if (foreign === undefined) return addresses;
  throw usageError(`This build does not support ${schemeOf(foreign)}:// in ${source}: ${addressExpected()}.`);
}

/** Whether the address has the form `scheme://host:port`. That of a plug-in may have another, such as a path. */
export function hasHostAndPort(address: string): boolean {
  const [, port] = endpointPattern.exec(withoutScheme(address)) ?? [];
  return port !== undefined && Number(port) <= portMax;
}

/** Whether a server can listen on this address. Port 0 selects a free port. A plug-in checks its own syntax later. */
export function isBindable(address: string): boolean {
  if (isPlugInAddress(address)) return /^[^\s,;#]+$/.test(withoutScheme(address));
  return hasTransport(address) && hasHostAndPort(address);
}

/** The host of an address that can be bound, without brackets and zone. */
export function hostIn(address: string): string {
  return withoutScheme(address)
    .replace(/^\[/, '')
    .replace(/(?:%[^\]]*)?\]?:\d+$/, '');
}

/** Whether a client can connect to this address. */
export function isDialable(address: string): boolean {
  return isBindable(address) && !/:0+$/.test(address);
}

/** The port of an address that can be bound. */
export function portIn(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}
