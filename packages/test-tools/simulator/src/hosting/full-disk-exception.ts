import { memoryLimits } from '@lic/replication/internal/in-memory';
import { leaseMs } from './office.ts';

/** The name under which the search counts this exception to the rule `seatsKept`. */
const exceptionName = 'noRoomToResume';

/** The time in which a client must resume once there is room. */
export const resumeMsMax = 15_000;

/**
 * What a user has suffered.
 * - `lost`: a holder's lease has ended.
 * - `foundNoServer`: a patient queuer has looked for a server for a whole lease.
 * - `reclaimed`: a holder's seat was reclaimed, or a queuer has fallen back, as it does after a reclaim.
 */
export type SetbackKind = 'lost' | 'foundNoServer' | 'reclaimed' | 'other';

/** The circumstances of a setback, in true time. */
export interface SetbackFacts {
  readonly kind: SetbackKind;
  readonly atMs: number;
  /** When a connection of the user has last reached its silence limit. A process that closes one never causes that. */
  readonly timedOutAtMs: number | undefined;
  /** The latest period in which the disk was full. Its end is at infinity while it lasts. */
  readonly fullDisk: { readonly fromMs: number; readonly untilMs: number } | undefined;
  /** When a process that the user does not reach has last reclaimed one of the customer's sessions after its hold. */
  readonly reclaimedElsewhereAtMs: number | undefined;
}

/**
 * Whether a setback is the documented result of a silent cut and a full disk ("A full disk" in
 * docs/reference/hosting.md). A resume is a write, so a client that has lost its connection must wait for room.
 */
export function hadNoRoomToResume(facts: SetbackFacts): boolean {
  const { kind, atMs, timedOutAtMs, fullDisk, reclaimedElsewhereAtMs } = facts;
  if (timedOutAtMs === undefined || fullDisk === undefined) return false;
  const hadRoomBefore = fullDisk.fromMs > timedOutAtMs + resumeMsMax;
  const hadRoomAfter = atMs > fullDisk.untilMs + resumeMsMax;
  if (hadRoomBefore || hadRoomAfter) return false;

  switch (kind) {
    case 'lost':
      // A lease that ends later was confirmed after the cut, so its holder had resumed.
      return atMs <= timedOutAtMs - memoryLimits.silenceMsMax + leaseMs;
    case 'foundNoServer':
      return atMs <= timedOutAtMs + leaseMs + resumeMsMax;
    case 'reclaimed':
      // Even a refused resume restarts the reclaim timeout, if it reaches the customer's server.
      return reclaimedElsewhereAtMs !== undefined && reclaimedElsewhereAtMs > timedOutAtMs;
    case 'other':
      return false;
  }
}

/** The line with which a search reports how often the exception applied. */
export function exceptionSummaryOf(outcomes: readonly { readonly excused: readonly string[] }[]): string {
  const setbacks = outcomes.flatMap(({ excused }) => excused).length;
  const seeds = outcomes.filter(({ excused }) => excused.length > 0).length;
  return `The exception ${exceptionName} has excused ${setbacks} setbacks, in ${seeds} of ${outcomes.length} seeds.\n`;
}
