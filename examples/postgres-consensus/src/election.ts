import type { ConfiguredMember, ConsensusContext } from '@lic/interfaces';
import type { Lease } from './database.ts';

interface Candidate {
  readonly context: ConsensusContext;
  readonly members: readonly ConfiguredMember[];
  readonly isElectable: boolean;
}

/** How long a voter must see the same lease before it takes over. Safety does not depend on this time. */
export function takeoverDelayMs(lease: Lease, { context, members, isElectable }: Candidate): number {
  const { self, timing } = context;
  const { electionTimeoutMinMs: minMs, electionTimeoutMaxMs: maxMs } = timing;
  if (lease.successor === self.id) return 0;
  const ahead = members.filter(({ id, voter }) => voter && context.rankOf(id) < context.rankOf(self.id));
  let delayMs = ((maxMs - minMs) * ahead.length) / members.length;
  if (lease.holder !== null) delayMs += minMs;
  // The holder leaves the lease unchanged while it waits for its successor.
  if (lease.successor !== null) delayMs += maxMs;
  if (!isElectable) delayMs += maxMs;
  return delayMs;
}
