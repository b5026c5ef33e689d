import type { Cases } from '../suite/promise.ts';
import type { CapableWorld, ConsensusCapabilities } from './consensus-world.ts';
import type { Life, Triad } from './triad.ts';

/** The context of every group of cases. */
export interface CaseContext {
  readonly cases: Cases;
  readonly capabilities: ConsensusCapabilities;
  /** Declares a case that needs capabilities. Without one of them it is skipped, and says what remains unproved. */
  readonly itWith: (...needs: readonly (keyof ConsensusCapabilities)[]) => Cases['it'];
  /** Runs `body` in a new world and disposes of it. */
  readonly inWorld: <Value>(body: (world: CapableWorld) => Promise<Value>) => () => Promise<Value>;
  /** Runs `body` with a triad of three running servers, and passes the leader. */
  readonly inTriad: <Value>(body: (triad: Triad, inControl: Life) => Promise<Value>) => () => Promise<Value>;
}
