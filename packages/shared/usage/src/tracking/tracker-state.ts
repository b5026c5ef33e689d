import type { UnchainedRecord } from '../records/mask.ts';
import { poolKey } from '../records/seat-records.ts';
import type { StoredMembers } from './directory-members.ts';
import { Gauges, type StoredGauge } from './gauges.ts';
import { type HeldRecord, seatsOf } from './holdings.ts';
import type { LostTime } from './lost-time.ts';
import type { Shortfall } from './needs.ts';
import type { LostPrices, PriceHistory } from './price-history.ts';
import type { Versioned } from './terms.ts';

export type QueuedRecord = Extract<UnchainedRecord, { readonly kind: 'queued' }> & { readonly lostAtMs?: number };

/** A recent use of units without a request id, which may still be given back. */
export interface Consumption extends Versioned {
  readonly count: number;
  readonly user: string;
  readonly atMs: number;
}

/** The groups that were charged for a user's consumptions between two license times. */
export interface ChargedGroups {
  readonly user: string;
  readonly groups: readonly string[];
  readonly fromMs: number;
  readonly toMs: number;
}

/** What is active after a record: all that the figures of later records depend on. It is plain JSON. */
export interface TrackerState {
  /** The number and the time of that record. Undefined before the first. */
  readonly last?: { readonly n: number; readonly atMs: number; readonly writtenMs?: number | undefined } | undefined;
  /** Undefined until the record shows that the servers log their running time. */
  readonly lost?: LostTime | undefined;
  /** Records are missing, so there may be grants that are not in `held`. */
  readonly isPartial?: boolean;
  /** The time of the last record before the latest gap. */
  readonly gapMs?: number | undefined;
  readonly licenses?: readonly string[] | undefined;
  readonly policy?: string | undefined;
  readonly prices?: PriceHistory;
  readonly lostPrices?: LostPrices | undefined;
  /** The newest policy that was passed, if it is after the report's time. `prices` includes it. */
  readonly laterPolicy?: string | undefined;
  readonly members?: StoredMembers | undefined;
  readonly gauges: readonly StoredGauge[];
  readonly held: readonly HeldRecord[];
  /** `row`: the key of the row that the wait counts for. `seats`: the seats or tokens of its pool. */
  readonly queue: readonly {
    readonly record: QueuedRecord;
    readonly row: string;
    readonly seats: number;
    readonly shortfall: Shortfall;
    /** When its assumed hold ends. The summaries of 0.4.0 lack it. */
    readonly endMs?: number;
  }[];
  readonly consumed: readonly Consumption[];
  readonly charged?: readonly ChargedGroups[] | undefined;
}

export const initialState: TrackerState = { gauges: [], held: [], queue: [], consumed: [] };

/** What a server knows to be active. It stands in for records that retention has deleted. */
export interface InForce {
  /** The signed files. */
  readonly licenses?: readonly string[] | undefined;
  readonly policy?: string | undefined;
  /** The members of directory groups. */
  readonly members?: StoredMembers | undefined;
  /** The named seats that have an owner, and since when. */
  readonly owners: readonly (Versioned & { readonly user: string; readonly sinceMs: number })[];
}

/** The state before the first record of a file, if nothing is known but what was active at `atMs`. */
export function stateOf({ licenses, policy, members, owners }: InForce, atMs: number): TrackerState {
  const gauges = new Gauges([]);
  for (const seat of owners) if (seat.sinceMs < atMs) gauges.pool(seat, atMs).owners.add(seat.user);
  return { ...initialState, licenses, policy, members, gauges: gauges.store(atMs) };
}

/** Records that lead to a state: the license, the policy, what is held, and the queue. */
export function recordsOf({ last, licenses, policy, held, queue }: TrackerState): readonly UnchainedRecord[] {
  const head = { n: 0, at: held[0]?.at ?? new Date(last?.atMs ?? 0).toISOString() };
  const [inUse, shares] = [new Map<string, number>(), new Map<string, number>()];
  const taken = held.map((record) => {
    const [pool, share] = [poolKey(record.takes ?? record), record.share ?? `${record.kind} ${record.grant}`];
    const more = Math.max(0, seatsOf(record) - (shares.get(share) ?? 0));
    shares.set(share, (shares.get(share) ?? 0) + more);
    inUse.set(pool, (inUse.get(pool) ?? 0) + more);
    return { ...record, inUse: inUse.get(pool)! };
  });
  return [
    ...(licenses === undefined ? [] : [{ ...head, kind: 'license', licenseHash: '', files: licenses } as const]),
    ...(policy === undefined ? [] : [{ ...head, kind: 'policy', text: policy } as const]),
    ...[...taken, ...queue.map(({ record }) => record)].sort((a, b) => a.n - b.n),
  ];
}
