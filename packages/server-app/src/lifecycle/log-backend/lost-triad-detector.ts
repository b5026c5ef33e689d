import type { ConsensusStatus, PeerId, Runtime } from '@lic/interfaces';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { Refusal } from '../../cluster/peers/refusals.ts';

/** The facts that show whether a new directory has joined an abandoned triad instance. */
export interface LostTriadFacts {
  readonly self: { readonly id: PeerId; readonly incarnation: string };
  readonly status: ConsensusStatus;
  readonly refusals: readonly Pick<Refusal, 'code'>[];
}

/**
 * Whether this directory has joined an abandoned triad instance: it holds no log, it is not a member, and the peers are
 * of another instance, since one of them was recovered (guarantee M5 Recovery).
 */
export function hasLostTriad({ self, status, refusals }: LostTriadFacts): boolean {
  if (status.lastIndex > 0 || status.leader !== null) return false;
  const isCounted = status.members.some(({ id, incarnation }) => id === self.id && incarnation === self.incarnation);
  return !isCounted && refusals.some(({ code }) => otherInstance.has(code));
}

const otherInstance: ReadonlySet<string> = new Set(['OTHER_INSTANCE', 'PEER_SAYS_OTHER_INSTANCE']);

/** How often this is checked, in peer rounds. */
const everyRounds = 20;

export interface LostTriadDetectorParts {
  readonly runtime: Runtime;
  readonly roundMs: number;
  readonly facts: () => LostTriadFacts;
  /**
   * Whether the directory stays in its instance whatever the peers do: an operator has chosen it, or it has a damaged
   * log, which consensus reports as empty.
   */
  readonly isTied?: () => boolean;
  /** Called once, when {@link hasLostTriad}. */
  readonly onLost: () => void;
}

/** Checks {@link hasLostTriad} from time to time. */
export class LostTriadDetector extends PeriodicTask {
  readonly #parts: LostTriadDetectorParts;

  constructor(parts: LostTriadDetectorParts) {
    super(parts.runtime, everyRounds * parts.roundMs);
    this.#parts = parts;
  }

  protected run(): number {
    const { facts, isTied, onLost, roundMs } = this.#parts;
    if (isTied?.() !== true && hasLostTriad(facts())) {
      this.stop();
      onLost();
    }
    return everyRounds * roundMs;
  }
}
