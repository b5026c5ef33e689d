import {
  type Consensus,
  type ConsensusFactory,
  type DiskConsensusContext,
  errorMessage,
  isLicError,
  type StateMachine,
  type StoreContents,
} from '@lic/interfaces';
import { EngineConsensus, type EngineEvents } from '@lic/replication';
import { isTransient } from '@lic/runtime/internal/system-errors';
import { type RaftOptions, withDefaults } from './options.ts';
import { RaftEngine } from './raft-engine.ts';
import { recover } from './recovery.ts';
import { restoreNewest } from './snapshot-restorer.ts';

/** Raft as the consensus of a server (packages/consensus/README.md). */
export function raft(options: RaftOptions = {}): ConsensusFactory {
  const settings = withDefaults(options);
  return <Result>(context: DiskConsensusContext): Consensus<Result> =>
    new EngineConsensus<Result>({
      context,
      ...settings,
      term: context.contents.vote.term,
      open: async (machine, events) => {
        const contents = (await isToRecover(context, machine)) ? await recover(context) : context.contents;
        return () => makeEngine({ ...context, contents }, machine, settings, events);
      },
      close: () => context.store.close(),
    });
}

/**
 * Whether an operator has asked to make this server the only member. A server that can't read its own snapshot does not
 * qualify.
 */
async function isToRecover<Result>(
  { isRecovering = false, store }: DiskConsensusContext,
  machine: StateMachine<Result>,
): Promise<boolean> {
  if (!isRecovering) return false;
  try {
    await restoreNewest(machine, store);
    return true;
  } catch (error) {
    if (isTransient(error)) throw error;
    return false;
  }
}

/** The contents of a store that nothing was written to. */
const nothingStored: StoreContents = {
  vote: { term: 0, votedFor: null },
  snapshot: undefined,
  entries: [],
  damage: undefined,
};

function makeEngine<Result>(
  context: DiskConsensusContext,
  machine: StateMachine<Result>,
  settings: Required<RaftOptions>,
  events: EngineEvents<Result>,
): RaftEngine<Result> {
  try {
    return new RaftEngine(context, machine, settings, events);
  } catch (error) {
    if (!isLicError(error, 'RAFT_INVARIANT')) throw error;
    // The stored state breaks an invariant. This server stays up to report that, and uses none of the state.
    const engine = new RaftEngine({ ...context, contents: nothingStored }, machine, settings, events);
    engine.fence(errorMessage(error));
    return engine;
  }
}
