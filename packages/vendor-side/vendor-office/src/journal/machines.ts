import type { LicenseEntry, MachineEntry, ReleaseEntry } from './entries.ts';
import { keyOf, parentsOf } from './forks.ts';
import type { CustomerHistory } from './journal.ts';

/** How far `sinceMs` may be ahead of a machine's first line only because many machines activated in the same second. */
const sinceLeadMsMax = 60_000;

/** One activation of a machine. A machine that is released and activated again has several. */
export interface Machine extends MachineEntry {
  readonly release?: ReleaseEntry | undefined;
}

/**
 * A customer's machines, to which further lines of the journal can be applied at a constant cost each. The order in which
 * git has merged two clones' lines does not change any machine.
 */
export class MachineTable {
  readonly #entries = new Map<string, MachineEntry>();
  readonly #releases = new Map<string, ReleaseEntry>();
  /** The time of each machine's first line. */
  readonly #firstTimes = new Map<string, string>();
  /** The result of {@link all}, until the next line is applied. */
  #sorted: Machine[] | undefined;

  constructor(history: CustomerHistory) {
    for (const seat of singleSeats(history)) this.#entries.set(seat.id, seat);
    for (const entry of history.activity ?? [])
      if (entry.type === 'machine' || entry.type === 'release') this.apply(entry);
  }

  apply(entry: MachineEntry | ReleaseEntry): void {
    this.#sorted = undefined;
    if (entry.type === 'release') {
      const heldUntil = laterDate(this.#releases.get(entry.id)?.heldUntil, entry.heldUntil);
      this.#releases.set(entry.id, { ...entry, heldUntil });
      return;
    }
    const known = this.#entries.get(entry.id);
    if (known === undefined) this.#firstTimes.set(entry.id, entry.at);
    this.#entries.set(entry.id, {
      ...entry,
      days: Math.max(known?.days ?? 0, entry.days),
      wholeUntil: laterDate(known?.wholeUntil, entry.wholeUntil),
    });
  }

  byId(id: string): Machine | undefined {
    const entry = this.#entries.get(id);
    return entry && this.#withRelease(entry);
  }

  /** All machines, the oldest first. */
  all(): readonly Machine[] {
    this.#sorted ??= [...this.#entries.values()]
      .map((entry) => this.#withRelease(entry))
      .sort((a, b) => a.sinceMs - b.sinceMs);
    return this.#sorted;
  }

  /** The places of the released machines, in the order of their releases. */
  releasedPlaces(): number[] {
    return [...this.#releases.keys()].flatMap((id) => this.#entries.get(id)?.place ?? []);
  }

  /**
   * When a machine took its place. `sinceMs` rises with each machine, so one clock that was ahead pushes it into the
   * future for all later machines. Their first lines have the right time.
   */
  activatedAtMs({ id, sinceMs }: Machine): number {
    const firstTime = this.#firstTimes.get(id);
    if (firstTime === undefined) return sinceMs;
    const recordedMs = Date.parse(firstTime);
    return sinceMs - recordedMs > sinceLeadMsMax ? recordedMs : sinceMs;
  }

  #withRelease(entry: MachineEntry): Machine {
    return { ...entry, release: this.#releases.get(entry.id) };
  }
}

/** A customer's machines, the oldest first. */
export function machinesOf(history: CustomerHistory): readonly Machine[] {
  return new MachineTable(history).all();
}

/** The last day of a permanent file, where the journal needs a date. */
export const forever = '9999-12-31';

/** The later of two dates. An absent date is earlier than all. */
export function laterDate(a: string | undefined, b: string | undefined): string | undefined {
  return (a ?? '') > (b ?? '') ? a : b;
}

/** The machine entries of single seats that have been given a key. Such a seat keeps its file and takes place 1. */
function singleSeats({ customer, licenses }: CustomerHistory): MachineEntry[] {
  return licenses
    .flatMap((entry) => (entry.reasons.includes('sale') ? parentsOf(entry, licenses) : []))
    .flatMap((seat) => {
      const { at, hostId, trialDays, holdings, ids, lastDay: wholeUntil = forever } = seat;
      if (hostId === undefined || trialDays !== undefined || holdings.length === 0) return [];
      const machine = { id: keyOf(seat), place: 1, sinceMs: Date.parse(at), name: 'first machine', hostId };
      return ids.map((licenseId) => ({ type: 'machine', at, customer, ...machine, licenseId, days: 0, wholeUntil }));
    });
}

/** The number of desktops that a sale allows on a date, or at an instant in UTC. It is 0 for servers. */
export function machinesOn(sale: LicenseEntry['sale'], at: string): number {
  return sale?.later?.findLast(({ from }) => from <= at)?.machines ?? sale?.machines ?? 0;
}
