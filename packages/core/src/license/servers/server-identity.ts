import { LicError } from '@lic/interfaces';
import type { License, LicenseServer } from '../license.ts';
import { compareHost, matchesHost } from './host-binding.ts';
import type { HostFacts } from './host-id.ts';

/** The identity of a server. */
export interface ServerIdentity {
  /** The public part of the identity key, as text. */
  readonly publicKey: string;
  /** The host id. Required if the license binds the server to one. */
  readonly hostId?: string | undefined;
  /**
   * The facts that identify its machine. With these, a license's host id matches as long as most facts are the same.
   */
  readonly hostFacts?: HostFacts | undefined;
}

/**
 * Finds the entry of a server in a license by its identity key. If the entry has a host id, the server must be on that
 * host.
 *
 * @throws `NOT_IN_LICENSE` if no entry has the key; `HOST_ID_MISMATCH` if the entry has another host id. The message
 * and the details name the values of the license and of the server.
 */
export const checkServerIdentity = (
  license: License,
  { publicKey, hostId, hostFacts = {} }: ServerIdentity,
): LicenseServer => {
  const server = license.servers.find(({ key }) => key === publicKey);
  if (server === undefined) {
    const named = license.servers.map(({ name, key }) => `${name} ${key}`);
    throw new LicError(
      'NOT_IN_LICENSE',
      named.length === 0
        ? `License ${license.id} is a standalone license and lists no servers. Install it in the product, or ask the vendor for a server license.`
        : `This server is not in license ${license.id}: its identity key is ${publicKey}, expected one of ${named.join(', ')}. ` +
            "Use the identity key that the license was issued for, or ask the vendor for a license for this server's key.",
      { details: { publicKey, keys: license.servers.map(({ key }) => key) } },
    );
  }
  if (server.hostId !== undefined && server.hostId !== hostId && !matchesHost(server.hostId, hostFacts)) {
    const compared = compareHost(server.hostId, hostFacts).map(
      ({ kind, isSame }) => `${kind} ${isSame ? 'same' : 'other'}`,
    );
    const facts = compared.length === 0 ? '' : ` (${compared.join(', ')})`;
    throw new LicError(
      'HOST_ID_MISMATCH',
      `License ${license.id} binds server ${server.name} to host ${server.hostId}, but this is host ${hostId ?? 'unknown'}${facts}. ` +
        'Run the server on that host, or ask the vendor for a license for this host.',
      { details: { server: server.name, licensed: server.hostId, hostId: hostId ?? null } },
    );
  }
  return server;
};
