import type { ConsensusStatus } from '@lic/interfaces';
import type { LeaderView } from './leader-view.ts';
import type { ServerStatus } from './server-status.ts';

export const viewIn = (state: LeaderView['state']): LeaderView => ({ state, term: 1, leader: null, trouble: null });

/** A consensus engine in this state, with an empty log. */
export function consensusIn(state: ConsensusStatus['state']): NonNullable<ServerStatus['consensus']> {
  const indexes = { commitIndex: 0, appliedIndex: 0, lastIndex: 0 };
  const configuration = { peers: [], members: [], isChangingMembers: false };
  return {
    status: () => ({ state, term: 1, leader: null, trouble: null, ...indexes, ...configuration }),
    readBarrier: async () => {},
  };
}
