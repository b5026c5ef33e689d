import { entryOf } from '../records/seat-records.ts';
import { IncidentCount } from './incidents.ts';
import { type LostTime, noLostTime } from './lost-time.ts';
import { Names, othersName } from './names.ts';
import { Needs } from './needs.ts';
import type { LongHold } from './shortages.ts';
import { type RowId, rowKey } from './terms.ts';

/** The number of waits that are kept for each row, and that a report lists. */
export const waitsShown = 10;

/** A wait in a queue. */
export interface Wait {
  readonly feature: string;
  readonly count: number;
  readonly user: string;
  readonly host: string;
  /** When it began, UTC. */
  readonly since: string;
  readonly waitedMs: number;
  /** `granted`, `waiting`, or the reason why the wait ended without seats. */
  readonly outcome: string;
}

/** A user, with the project and the groups of that time. {@link Totals.person} returns one object for equal ones. */
export interface Person {
  readonly user: string;
  readonly project: string;
  readonly groups: readonly string[];
}

/** What a person did with a feature. Grants and waits count when they end, so each counts once. */
export interface Use {
  /** Its user has the name of all users beyond the limits, whose hosts are not told apart. */
  readonly isOthers: boolean;
  /** The share of the pool's seats or tokens, times its duration. */
  seatMs: number;
  heldMs: number;
  grants: number;
  longestMs: number;
  units: number;
  /** The same units by `pricedSinceMs` of their consumption. */
  datedUnits: Map<number, number> | undefined;
  waits: number;
  waitedMs: number;
  /** The highest need of the person's requests: see {@link Needs}. */
  need: number;
  /** The first host. Most people have one, and a set for each of them would double the time of a query. */
  host: string | undefined;
  otherHosts: Set<string> | undefined;
  /** By code. */
  denials: Map<string, number> | undefined;
}

type AddedFigures = Pick<RowTotals, 'peak' | 'peakAtMs' | 'seatMs' | 'fullMs' | 'unknownMs' | 'waits'> &
  Record<'levels' | 'demands', Iterable<readonly [number, number]>> & {
    readonly longHolds: { values(): Iterable<LongHold> };
  };

/** The figures of a row. */
export class RowTotals {
  readonly key: string;
  readonly id: RowId;
  peak = 0;
  peakAtMs: number | null = null;
  seatMs = 0;
  fullMs = 0;
  /** The part of `seatMs` whose grants began in records that are missing. */
  unknownMs = 0;
  /** For how long each number of seats above 0 was in use. */
  readonly levels = new Map<number, number>();
  /** The most seats that were used or wanted at one time, by the number of the UTC day. */
  readonly demands = new Map<number, number>();
  readonly needs = new Needs();
  readonly longHolds = new Map<string, LongHold>();
  /** Each change of the licensed count; null: uncounted. */
  readonly counts: [fromMs: number, count: number | null][] = [];
  /** Longest first. */
  waits: readonly Wait[] = [];
  readonly series: Uint8Array[] = [];
  readonly uses = new Map<Person, Use>();
  /** It has named seats. Its users are kept apart beyond their limit, or else owners would pass for idle. */
  isNamed = false;
  readonly #admit: (person: Person) => Person;

  /** @param admit Returns the person that a new use counts for. */
  constructor(key: string, id: RowId, admit: (person: Person) => Person) {
    this.key = key;
    this.id = id;
    this.#admit = admit;
  }

  useOf(person: Person): Use {
    const known = this.uses.get(person);
    if (known !== undefined) return known;
    const admitted = this.#admit(person);
    return entryOf(this.uses, admitted, () => unused(admitted));
  }

  /** Adds the figures of another time, except for its counts, needs, series and people. */
  add(other: AddedFigures): void {
    const isEarlier = other.peak === this.peak && (other.peakAtMs ?? 0) < (this.peakAtMs ?? 0);
    if (other.peak > this.peak || isEarlier) [this.peak, this.peakAtMs] = [other.peak, other.peakAtMs];
    this.seatMs += other.seatMs;
    this.fullMs += other.fullMs;
    this.unknownMs += other.unknownMs;
    for (const [level, ms] of other.levels) this.addLevel(level, ms);
    for (const [day, seats] of other.demands) this.noteDemand(day, seats);
    for (const wait of other.waits) this.noteWait(wait);
    for (const hold of other.longHolds.values()) this.noteLongHold(hold);
  }

  notePeak(level: number, atMs: number | null): void {
    if (level > this.peak) [this.peak, this.peakAtMs] = [level, atMs];
  }

  addLevel(level: number, ms: number): void {
    this.levels.set(level, (this.levels.get(level) ?? 0) + ms);
  }

  noteDemand(day: number, seats: number): void {
    if (seats > (this.demands.get(day) ?? 0)) this.demands.set(day, seats);
  }

  noteCount(fromMs: number, count: number | null): void {
    if (this.counts.at(-1)?.[0] === fromMs) this.counts.pop();
    if (this.counts.at(-1)?.[1] !== count) this.counts.push([fromMs, count]);
  }

  /** Joins the parts of a hold, which may come from several files. */
  noteLongHold(part: LongHold): void {
    const key = `${part.grant} ${part.sinceMs}`;
    const { requests, firstMs, lastMs, heldMs } = this.longHolds.get(key) ?? { ...part, requests: 0 };
    this.longHolds.set(key, {
      ...part,
      requests: requests + part.requests,
      firstMs: Math.min(firstMs, part.firstMs),
      lastMs: Math.max(lastMs, part.lastMs),
      heldMs: Math.max(heldMs, part.heldMs),
    });
  }

  noteWait(wait: Wait): void {
    if (wait.waitedMs <= (this.waits[waitsShown - 1]?.waitedMs ?? -1)) return;
    this.waits = [...this.waits, wait].sort((a, b) => b.waitedMs - a.waitedMs).slice(0, waitsShown);
  }
}

const unused = ({ user }: Person): Use => ({
  isOthers: user === othersName,
  seatMs: 0,
  heldMs: 0,
  grants: 0,
  longestMs: 0,
  units: 0,
  datedUnits: undefined,
  waits: 0,
  waitedMs: 0,
  need: 0,
  host: undefined,
  otherHosts: undefined,
  denials: undefined,
});

function addHost(use: Use, host: string): void {
  use.host ??= host;
  if (use.host === host) return;
  use.otherHosts ??= new Set();
  use.otherHosts.add(host);
}

export const hostsOf = ({ host, otherHosts }: Use): readonly string[] =>
  host === undefined ? [] : [host, ...(otherHosts ?? [])];

export function addDenials(use: Use, code: string, times: number): void {
  use.denials ??= new Map();
  use.denials.set(code, (use.denials.get(code) ?? 0) + times);
}

export function addUnits(use: Use, sinceMs: number, units: number): void {
  use.units += units;
  use.datedUnits ??= new Map();
  use.datedUnits.set(sinceMs, (use.datedUnits.get(sinceMs) ?? 0) + units);
}

/** Adds one use to another. */
export function addUse(sum: Use, use: Use): void {
  for (const field of ['seatMs', 'heldMs', 'grants', 'waits', 'waitedMs'] as const) sum[field] += use[field];
  sum.longestMs = Math.max(sum.longestMs, use.longestMs);
  sum.need = Math.max(sum.need, use.need);
  for (const [sinceMs, units] of use.datedUnits ?? []) addUnits(sum, sinceMs, units);
  for (const host of hostsOf(use)) addHost(sum, host);
  for (const [code, times] of use.denials ?? []) addDenials(sum, code, times);
}

const otherFeatures: RowId = { feature: othersName, version: '' };

const keyOf = ({ user, project, groups }: Person): string =>
  `${user.length} ${project.length} ${user}${project}${groups.join('\n')}`;

const isSame = ({ project, groups }: Person, other: Person): boolean =>
  project === other.project &&
  groups.length === other.groups.length &&
  groups.every((group, at) => group === other.groups[at]);

/** A grant that has ended. */
export interface EndedGrant {
  readonly row: RowTotals;
  readonly person: Person;
  readonly sinceMs: number;
  readonly endMs: number;
  readonly isBorrow: boolean;
  /** For how long it really lasted. */
  readonly heldMs: number;
  /** The time that was lost for its kind between the start of the stretch and its end. */
  readonly lostMs: number;
  /** Set if its first record is missing, so that none of its time since `fromMs` has been counted for the person. */
  readonly uncounted?: {
    readonly fromMs: number;
    /** From this time on, its seats are in the pool's `unknownMs`. */
    readonly knownMs: number;
    /** The time that was lost between `knownMs` and its end. */
    readonly lostMs: number;
    readonly count: number;
    readonly seats: number;
  };
}

/**
 * The figures of a stretch of the record. Those of consecutive stretches add up to exactly those of the whole, which is
 * why a file needs to be read only once.
 */
export class Totals {
  /** Where the stretch begins, UTC milliseconds. */
  readonly fromMs: number;
  readonly rows = new Map<string, RowTotals>();
  /** Grants whose figures depend on where a report begins. They were all held at `fromMs`, or at a gap. */
  readonly crossing: EndedGrant[] = [];
  readonly incidents = new IncidentCount();
  /** Lines that are not records. */
  skipped = 0;
  /** Records of files that are missing. */
  missing = 0;
  lost: LostTime = noLostTime;
  readonly names: Names;
  /** The first person of each user. Most users have one project and one set of groups, and need no key. */
  readonly #firstPeople = new Map<string, Person>();
  readonly #otherPeople = new Map<string, Person>();
  #uses = 0;
  #otherHosts = 0;

  constructor(fromMs: number, names = new Names()) {
    this.fromMs = fromMs;
    this.names = names;
  }

  /** Features that were never licensed have no version. Those beyond their limit share a row. */
  row(key: string, id: RowId): RowTotals {
    const isFolded = id.version === '' && this.names.unlicensedFeature(id.feature) !== id.feature;
    if (isFolded) return this.row(rowKey(otherFeatures), otherFeatures);
    return entryOf(this.rows, key, () => new RowTotals(key, id, this.#admitUse));
  }

  /** The person that a use in `row` counts for. Names beyond the limits are replaced. */
  person({ user, project, groups }: Person, row?: Pick<RowTotals, 'isNamed'>): Person {
    const { names } = this;
    const isNamed = row?.isNamed === true;
    if (!names.isWanted(user) && !isNamed) return this.#othersIn(groups);
    const person = { user: isNamed ? user : names.user(user), project: names.project(project), groups };
    const isFull = this.#firstPeople.size + this.#otherPeople.size >= names.limits.usesMax;
    return this.#known(person) ?? (isFull ? this.#fold(person) : this.#add(person));
  }

  #known(person: Person): Person | undefined {
    const first = this.#firstPeople.get(person.user);
    return first === undefined || isSame(first, person) ? first : this.#otherPeople.get(keyOf(person));
  }

  #add(person: Person): Person {
    if (this.#firstPeople.has(person.user)) this.#otherPeople.set(keyOf(person), person);
    else this.#firstPeople.set(person.user, person);
    return person;
  }

  addHost(use: Use, host: string): void {
    if (use.isOthers && use.host !== undefined && this.names.hasOtherUsers) return;
    const { useHostsMax, hostsMax } = this.names.limits;
    const before = use.otherHosts?.size ?? 0;
    if (use.host === undefined || (before + 1 < useHostsMax && this.#otherHosts < hostsMax)) addHost(use, host);
    else if (use.host !== host && use.otherHosts?.has(host) !== true) this.names.noteFolded('hosts');
    this.#otherHosts += (use.otherHosts?.size ?? 0) - before;
  }

  readonly #admitUse = (person: Person): Person => {
    if (person.user === othersName && person.project === othersName) return person;
    return ++this.#uses > this.names.limits.usesMax ? this.#fold(person) : person;
  };

  #fold({ groups }: Person): Person {
    this.names.noteFolded('users', 'projects');
    return this.#othersIn(groups);
  }

  /** Groups are never folded: the policy limits them. */
  #othersIn(groups: readonly string[]): Person {
    const person = { user: othersName, project: othersName, groups };
    return this.#known(person) ?? this.#add(person);
  }

  noteEnd(grant: EndedGrant): void {
    const { row, person, sinceMs, endMs, heldMs, lostMs, uncounted } = grant;
    const use = row.useOf(person);
    use.longestMs = Math.max(use.longestMs, Math.min(heldMs, endMs - this.fromMs - lostMs));
    if (sinceMs <= this.fromMs || uncounted !== undefined) this.crossing.push(grant);
  }
}
