import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import type { LicenseServer } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { type Notice, notice } from '@lic/protocol';
import type { ServerAddresses } from '@lic/server-app';

type Server = Pick<LicenseServer, 'name' | 'key' | 'address'>;

/** What the notices about outdated addresses follow from. */
export interface AddressFacts {
  /** The `servers` of the configuration, which override the license's addresses. */
  readonly configured: readonly ServerAddresses[];
  /** The servers of the active license. */
  readonly inForce: readonly Server[];
  /** The servers of all licenses that this machine had when it read its configuration. */
  readonly earlier: readonly Server[];
  /** The path of the configuration. */
  readonly path: string | undefined;
}

/**
 * A notice for each entry of `servers` that still leads to a replaced machine. An entry that merely differs from the
 * license is no fault, since that is what the key is for. A dial would not tell either: a dead machine only times out.
 */
export function outdatedAddressNotices({ configured, inForce, earlier, path }: AddressFacts): readonly Notice[] {
  return inForce.flatMap((server) => {
    const { name } = server;
    const addresses = configured.find((entry) => entry.name === name)?.addresses ?? [];
    const isListed = ({ address }: Server): boolean => addresses.map(endpointOf).includes(endpointOf(address));
    const replaced = earlier.find((one) => one.name === name && one.key !== server.key && isListed(one));
    if (replaced === undefined || isListed(server)) return [];

    const moved = movedAddresses(addresses, replaced.address, server.address);
    // YAML would take the brackets of an IPv6 address for a list.
    const list = moved.map((address) => (address.includes('[') ? `"${address}"` : address)).join(', ');
    const text = `This server still advertises ${endpointOf(replaced.address)} as the address of ${name}, but ${name} has moved to a new machine at ${endpointOf(server.address)}.`;
    const advice = `In the \`servers\` section of ${path ?? "the server's configuration"}, set \`addresses: [${list}]\` for ${name}. Then restart the server that uses this configuration. Restart only one server at a time.`;
    return [notice('ADDRESS_OUTDATED', text, { about: name, advice })];
  });
}

/** The addresses of the old host, on the new one. Each keeps its scheme, and its distance from the licensed port. */
function movedAddresses(addresses: readonly string[], from: string, to: string): string[] {
  return addresses
    .filter((address) => hostIn(address).toLowerCase() === hostIn(from).toLowerCase())
    .map((address) => {
      const scheme = address.slice(0, address.indexOf(':'));
      const port = portIn(to) + portIn(address) - portIn(from);
      return `${scheme}://${endpointOf(to).replace(/\d+$/, String(port))}`;
    });
}
