import type { DiskConsensusContext } from '@lic/interfaces';
import { createRaftCore, type RaftCore } from '../core/core.ts';
import { initialState } from '../core/initial-state.ts';
import type { RaftConfig } from '../core/state.ts';
import { leaderRunBytes } from '../history/history.ts';
import type { RaftOptions } from './options.ts';

/** Creates a core from what the store holds. `position` is this server's position by rank. */
export function startCore(
  context: DiskConsensusContext,
  options: Required<RaftOptions>,
  position: number,
): { core: RaftCore; config: RaftConfig } {
  const { contents, runtime, self, timing, formation } = context;
  const start = {
    vote: contents.vote,
    snapshot: contents.snapshot,
    entries: contents.damage === undefined ? contents.entries : [],
    members: formation.members,
    now: runtime.monotonic(),
    seed: seedFrom(runtime.random(4)),
    position,
  };
  const config = {
    self,
    timing,
    witnessWaitMs: options.witnessWaitMs,
    noopData: runtime.random(leaderRunBytes),
    appends: {
      bytesMax: options.appendBytesMax,
      entriesMax: options.appendEntriesMax,
      inFlightMax: options.appendsInFlightMax,
    },
  };
  return { core: createRaftCore(config, initialState(config, start)), config };
}

function seedFrom(bytes: Uint8Array): number {
  return new DataView(bytes.buffer, bytes.byteOffset, 4).getUint32(0);
}
