import type { PeerId } from '@lic/interfaces';
import type { Refusal } from '../peers/refusals.ts';

/** The facts that show whether a server was removed from its triad. */
export interface RemovalFacts {
  readonly self: PeerId;
  /** The servers of the newest known license; null before a license is known. */
  readonly servers: readonly PeerId[] | null;
  /** Members of the active configuration here. */
  readonly members: readonly PeerId[];
  readonly peers: readonly { readonly id: PeerId; readonly isUp: boolean }[];
  /** Recently refused links, as in `TriadPeers.refusals`. */
  readonly refusals: () => readonly Pick<Refusal, 'peer' | 'code'>[];
}

/** The peer does not know this server's key. */
const unknownThere = 'PEER_SAYS_UNKNOWN_KEY';

/**
 * Why this server no longer belongs to its triad; null while it does. A server that the license no longer names goes on
 * voting until the configuration leaves it out, since the others may need it. It learns of that from its log, or from
 * peers that refuse its key.
 */
export function removalOf({ self, servers, members, peers, refusals }: RemovalFacts): string | null {
  if (servers === null) return null;
  const isNamed = servers.includes(self);
  if (isNamed && members.includes(self) && peers.some(({ isUp }) => isUp)) return null;
  if (!isNamed && !members.includes(self)) return removed;
  const others = peers.filter(({ id }) => id !== self);
  if (others.length === 0 || others.some(({ isUp }) => isUp)) return null;
  const all = refusals();
  const refusing = others.filter(({ id }) => all.some(({ peer, code }) => peer === id && code === unknownThere));
  // If the log here still has this server, all peers have to refuse it: a single refusing peer may belong to another
  // triad.
  const isOut = isNamed ? refusing.length === others.length : refusing.length > 0;
  return isOut ? removed : null;
}

const removed =
  'This server has been replaced. The license no longer lists its key, and the other servers reject its connections. Stop this server.';
