import { hostIn, portIn } from '@lic/common/src/config/address.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { type AddressedServer, addressServers, refusePlugInAddress } from '@lic/common/src/config/server-addresses.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { License } from '@lic/core';
import type { SiteMember } from '@lic/protocol/internal/api';

/** The license's ports are tried first, then those this much higher, and so on. */
export const portStep = 100;
const attemptsMax = 200;

/** What the choice of a new vendor's addresses depends on. */
export interface AddressChoice {
  readonly license: Pick<License, 'vendor' | 'servers'>;
  /** The triads that this machine and the others have, which may include the new one already. */
  readonly members: readonly SiteMember[];
  /** Each server gets a second port, for the console. */
  readonly hasWeb: boolean;
  /** Whether a program other than the server with this identity key has the address. */
  isTaken(address: string, key: string): Promise<boolean>;
}

/** Whether a triad of the site is that of this license. */
export function isTriadOf({ vendor, servers }: AddressChoice['license'], member: SiteMember): boolean {
  return member.vendor === vendor && servers.some(({ key }) => member.servers.some((server) => server.key === key));
}

/**
 * The addresses of a new vendor's servers. If another machine has chosen them, they are taken from there. Otherwise
 * they are the lowest that are free on all machines, so machines that choose at the same time agree too. Throws `USAGE`.
 */
export async function chooseAddresses(
  choice: AddressChoice,
): Promise<{ readonly servers: readonly AddressedServer[]; readonly isAdopted: boolean }> {
  const { license, members, hasWeb, isTaken } = choice;
  const licensed = configuredServers({}, license);
  const chosen = members.find((member) => isTriadOf(license, member) && member.servers.length === licensed.length);
  if (chosen !== undefined) {
    const servers = licensed.map(({ name }, at) => ({ name, addresses: chosen.servers[at]?.addresses ?? [] }));
    return { servers, isAdopted: true };
  }
  for (const { address } of licensed) refusePlugInAddress(address);
  const known = members.flatMap(({ servers }) => servers);
  // A vendor's servers may be stopped, and their ports are still theirs.
  const usedPorts = new Set(known.flatMap(({ addresses }) => addresses.map(portIn)));
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const list = licensed.map(({ key, address }) => {
      // The site knows better than the vendor what its machines are called.
      const host = hostIn(known.find((server) => server.key === key)?.addresses[0] ?? address);
      const scheme = /^wss?:/.test(address) ? 'wss' : 'tls';
      return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${portIn(address) + attempt * portStep}`;
    });
    const servers = addressServers(list.join(), licensed, hasWeb);
    const wanted = servers.flatMap(({ addresses }, at) =>
      addresses.map((one) => [one, licensed[at]?.key ?? ''] as const),
    );
    if (wanted.some(([address]) => usedPorts.has(portIn(address)))) continue;
    const taken = await Promise.all(wanted.map(([address, key]) => isTaken(address, key)));
    if (!taken.includes(true)) return { servers, isAdopted: false };
  }
  throw usageError('No free ports were found. Specify ports with --servers, using the same list on all machines.');
}
