import type { GrantView, LicenseFeature } from '@lic/core';
import { type LicensedRow, licensedRowsAt, poolKeyOf, type Row, rowOf } from './license-rows.ts';
import type { Habits, Policy } from './random-terms.ts';

export interface Who {
  readonly user: string;
  readonly host: string;
  readonly project: string;
}

/** A grant, a borrow, or seats that linger. */
export interface Holding extends Who {
  readonly kind: 'grant' | 'borrow' | 'linger';
  readonly row: Row;
  /** Seats of the feature, and seats or tokens of its pool. */
  readonly count: number;
  readonly seats: number;
  /** Equal for holdings that use the same seats. */
  readonly share: string;
  readonly sinceMs: number;
  readonly untilMs: number;
}

/** What is true from `atMs` until the next state. */
export interface State {
  readonly atMs: number;
  readonly holdings: readonly Holding[];
  readonly waiting: readonly Row[];
  readonly licensed: ReadonlyMap<string, LicensedRow>;
  readonly policy: Policy | undefined;
  readonly owners: readonly string[];
  /** The units that were used in the license's period. */
  readonly units: number;
}

/** A denial or a use of units, or a grant, borrow or wait. `endMs` is infinite while it lasts. */
export interface Happening extends Who {
  readonly kind: 'grant' | 'borrow' | 'wait' | 'denial' | 'units';
  readonly row: Row;
  readonly sinceMs: number;
  endMs: number;
  readonly code?: string;
  readonly units?: number;
  /** The rows that reloads have moved its seats to. */
  moves?: readonly { readonly atMs: number; readonly row: Row }[];
}

export interface Wanted extends Who {
  readonly feature: string;
  readonly version?: string | undefined;
}

/** The seats that holdings take: those of one share count once, with the largest. */
export function takenBy(holdings: readonly Holding[], size: 'seats' | 'count'): number {
  const shares = new Map<string, number>();
  for (const holding of holdings) shares.set(holding.share, Math.max(shares.get(holding.share) ?? 0, holding[size]));
  return [...shares.values()].reduce((sum, seats) => sum + seats, 0);
}

/**
 * What the clients and the administrator know from their own requests and the answers. Nobody tells them when seats
 * linger or borrows end, so they work that out from the license.
 */
export class ClientLog {
  readonly states: State[] = [];
  readonly happenings: Happening[] = [];
  /** Every row that was ever in a license. */
  readonly rows = new Map<string, Row>();
  readonly owners = new Set<string>();
  policy: Policy | undefined;
  readonly #habits: Habits;
  readonly #holdings = new Map<string, Holding>();
  readonly #lasting = new Map<string, Happening>();
  #features: readonly LicenseFeature[] = [];
  #licensed: State['licensed'] = new Map();
  #nowMs = 0;
  /** The start of the units that never reset, and how much had happened before they were loaded. */
  #pack = { startsAt: '', happenings: 0 };

  constructor(habits: Habits) {
    this.#habits = habits;
  }

  advanceTo(nowMs: number): void {
    this.#nowMs = nowMs;
    this.#licensed = licensedRowsAt(this.#features, nowMs);
    for (const [id, { kind, row, untilMs }] of this.#holdings)
      if (untilMs <= nowMs || (kind === 'linger' && this.#isOver(poolKeyOf(row)))) this.ended(id, false);
  }

  reloaded(features: readonly LicenseFeature[]): void {
    this.#features = features;
    this.#moveSeats([...licensedRowsAt(features, this.#nowMs).values()]);
    this.advanceTo(this.#nowMs);
    for (const [key, { row }] of this.#licensed) this.rows.set(key, row);
    const { startsAt = this.#pack.startsAt } = features.find(({ metered }) => metered === 'once') ?? {};
    if (startsAt !== this.#pack.startsAt) this.#pack = { startsAt, happenings: this.happenings.length };
  }

  /** Notes the state after an answer. */
  settle(): void {
    const periodChars = { day: 10, month: 7, once: 0 }[this.#habits.metered];
    const periodOf = (ms: number) => new Date(ms).toISOString().slice(0, periodChars);
    const period = periodOf(this.#nowMs);
    const used = this.happenings
      .slice(this.#pack.happenings)
      .filter(({ kind, sinceMs }) => kind === 'units' && periodOf(sinceMs) === period);
    this.states.push({
      atMs: this.#nowMs,
      holdings: [...this.#holdings.values()],
      waiting: [...this.#lasting.values()].flatMap(({ kind, row }) => (kind === 'wait' ? row : [])),
      licensed: this.#licensed,
      policy: this.policy,
      owners: [...this.owners],
      units: used.reduce((sum, { units = 0 }) => sum + units, 0),
    });
  }

  /** `untilMs`: when the seats of a borrow are free again. */
  granted(who: Who, { id, feature, version, count, takes, share }: GrantView, untilMs?: number): void {
    const [row, kind] = [rowOf(feature, version, takes?.feature), untilMs === undefined ? 'grant' : 'borrow'] as const;
    const isNamed = this.#licensed.get(row.key)?.terms.named !== undefined;
    if (isNamed) this.owners.add(who.user);
    const holding: Holding = {
      ...{ ...who, row, count, seats: takes?.count ?? count, sinceMs: this.#nowMs },
      kind,
      share: isNamed ? who.user : (share ?? id),
      untilMs: untilMs ?? Number.POSITIVE_INFINITY,
    };
    const before = this.#seatsOf(row);
    this.#holdings.set(id, holding);
    if (kind === 'grant') this.#useLingering(holding, this.#seatsOf(row) - before);
    this.#begin(id, { ...who, kind, row });
  }

  /** Ends a grant, a borrow or a wait. Seats linger only if their client gave them back. */
  ended(id: string, isGivenBack: boolean): void {
    const [happening, holding] = [this.#lasting.get(id), this.#holdings.get(id)];
    if (happening !== undefined) happening.endMs = this.#nowMs;
    this.#lasting.delete(id);
    if (holding === undefined) return;
    const before = this.#seatsOf(holding.row);
    this.#holdings.delete(id);
    const seats = before - this.#seatsOf(holding.row);
    const pool = this.#licensed.get(poolKeyOf(holding.row));
    const { lingerSeconds = 0, minimumSeconds = 0 } = pool?.terms ?? {};
    const untilMs = Math.max(this.#nowMs + 1_000 * lingerSeconds, holding.sinceMs + 1_000 * minimumSeconds);
    const share = `after ${id}`;
    if (isGivenBack && seats > 0 && pool?.count && untilMs > this.#nowMs)
      this.#holdings.set(share, { ...holding, kind: 'linger', count: 0, seats, share, untilMs });
  }

  queued(id: string, wanted: Wanted): void {
    this.#begin(id, { ...wanted, kind: 'wait', row: this.#firstTried(wanted) });
  }

  /** `wait`: the id of the wait that ends with the denial. */
  denied(wanted: Wanted, code: string, wait = ''): void {
    const row = this.#lasting.get(wait)?.row ?? this.#firstTried(wanted);
    this.happenings.push({ ...wanted, kind: 'denial', row, code, sinceMs: this.#nowMs, endMs: this.#nowMs });
  }

  /** Negative units are given back. */
  consumed(who: Who, units: number): void {
    const [row, sinceMs] = [rowOf('pages', '1.0'), this.#nowMs];
    this.happenings.push({ ...who, kind: 'units', row, units, sinceMs, endMs: sinceMs });
  }

  /** Seats of a version that is gone count for the lowest that serves them. All but lingering ones also move back. */
  #moveSeats(licensed: readonly LicensedRow[]): void {
    for (const [id, holding] of this.#holdings) {
      const happening = this.#lasting.get(id);
      const taken = (happening ?? holding).row;
      const serving = licensed
        .filter(({ row }) => row.feature === taken.feature && row.pool === taken.pool && row.version >= taken.version)
        .sort((a, b) => a.row.version.localeCompare(b.row.version));
      if (holding.row.key === taken.key && serving[0]?.row.key === taken.key) continue;
      const { row } = serving.find(({ count }) => count > 0) ?? serving[0] ?? holding;
      this.#holdings.set(id, { ...holding, row });
      if (happening !== undefined) happening.moves = [...(happening.moves ?? []), { atMs: this.#nowMs, row }];
    }
  }

  #begin(id: string, what: Omit<Happening, 'sinceMs' | 'endMs'>): void {
    const happening = { ...what, sinceMs: this.#nowMs, endMs: Number.POSITIVE_INFINITY };
    this.happenings.push(happening);
    this.#lasting.set(id, happening);
  }

  #seatsOf(row: Row): number {
    const inPool = [...this.#holdings.values()].filter((one) => poolKeyOf(one.row) === poolKeyOf(row));
    return takenBy(inPool, 'seats');
  }

  /** A holder's lingering seats are used before free ones, oldest first. */
  #useLingering(holding: Holding, seats: number): void {
    const holderOf = (one: Holding) =>
      `${poolKeyOf(one.row)} ${one.row.feature === 'edit' ? one[this.#habits.sharedBy] : `${one.user} ${one.host}`}`;
    let left = seats;
    for (const [id, one] of this.#holdings) {
      if (one.kind !== 'linger' || holderOf(one) !== holderOf(holding)) continue;
      if (left >= one.seats) this.#holdings.delete(id);
      else this.#holdings.set(id, { ...one, seats: one.seats - left });
      left = Math.max(0, left - one.seats);
    }
  }

  /** Whether a pool was removed or has expired, and does not merely begin later. */
  #isOver(key: string): boolean {
    const begun = this.#features.map(({ startsAt: _startsAt, ...terms }) => terms);
    const hasExpired = (terms: LicenseFeature) => licensedRowsAt([terms], this.#nowMs).get(key)?.count === 0;
    return !this.#licensed.has(key) || (this.#licensed.get(key)?.count === 0 && begun.some(hasExpired));
  }

  /** A wait or a denial counts for one row: own seats before tokens, and the lowest sufficient version. */
  #firstTried({ feature, version = '' }: Wanted): Row {
    const all = [...this.rows.values()].filter((row) => row.feature === feature);
    const enough = all.filter((row) => row.version >= version).sort((a, b) => (a.key < b.key ? -1 : 1));
    return enough.find(({ key }) => this.#licensed.get(key)?.count) ?? enough[0] ?? all[0] ?? rowOf(feature, '');
  }
}
