import { lookup } from 'node:dns/promises';
import { isIP, isIPv6 } from 'node:net';
import { hostIn } from '@lic/common/src/config/address.ts';
import { listenAddress } from '@lic/common/src/config/server-addresses.ts';
import { ownAddresses } from '@lic/common/src/system/own-addresses.ts';
import { isLoopback } from '@lic/runtime/internal/addresses';

/** The IP addresses of a host, except link-local ones. Empty if the name does not resolve. */
export async function addressesOfHost(host: string): Promise<readonly string[]> {
  const found = await lookup(host, { all: true }).catch(() => []);
  return found.map(({ address }) => address).filter(isRoutable);
}

const isRoutable = (address: string): boolean => !/^fe80:/i.test(address);

/** The host to bind for all interfaces in each family that the name has. A socket on `::` accepts IPv4 too. */
export async function wildcardFor(host: string): Promise<string> {
  const [found, own] = [await addressesOfHost(host), ownAddresses()];
  // Debian maps a machine's own name to 127.0.1.1, which hides the addresses that others get for it.
  const isHidden = isIP(host) === 0 && found.length > 0 && found.every(isLoopback);
  const hidden = isHidden ? own.filter((address) => isRoutable(address) && !isLoopback(address)) : [];
  return own.some(isIPv6) && [...found, ...hidden].some(isIPv6) ? '::' : '0.0.0.0';
}

/** {@link listenAddress} for each address of a server, in every family that its name has. */
export async function listenAddresses(advertised: readonly string[], bind?: string): Promise<string[]> {
  const host = hostIn(advertised[0] ?? '');
  const bound = bind ?? (isIP(host) !== 0 || isLoopback(host) ? undefined : await wildcardFor(host));
  return advertised.map((address) => listenAddress(address, bound));
}

/** The families, 4 or 6, in which other machines find `host`, and which none of the bound hosts accepts. */
export async function missedFamilies(host: string, bound: readonly string[]): Promise<readonly number[]> {
  if (bound.includes('::')) return [];
  // A name is bound at its first address only.
  const accepted = await Promise.all(bound.map(async (one) => isIP((await addressesOfHost(one))[0] ?? '')));
  const families = (await addressesOfHost(host)).filter((address) => !isLoopback(address)).map(isIP);
  return [...new Set(families)].filter((family) => !accepted.includes(family));
}
