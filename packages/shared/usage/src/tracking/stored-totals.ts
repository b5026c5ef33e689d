import { entryOf } from '../records/seat-records.ts';
import { type FeatureScope, isInScope } from './feature-scope.ts';
import { addLost, lostMsOf } from './lost-time.ts';
import type { StoredNeeds } from './needs.ts';
import type { LongHold } from './shortages.ts';
import type { RowId } from './terms.ts';
import {
  addDenials,
  addUnits,
  type EndedGrant,
  hostsOf,
  type Person,
  type RowTotals,
  type Totals,
  type Wait,
} from './totals.ts';
import { VarintReader, VarintWriter } from './varints.ts';

/** Sharers get fractions of a millisecond. */
const partsPerMs = 2 ** 30;
const personFields = 3;

interface StoredRow
  extends Pick<RowTotals, 'key' | 'peak' | 'peakAtMs' | 'seatMs' | 'fullMs' | 'unknownMs' | 'counts' | 'isNamed'> {
  readonly levels: readonly (readonly [level: number, ms: number])[];
  readonly demands: readonly (readonly [day: number, seats: number])[];
  readonly needs: StoredNeeds;
  readonly longHolds: readonly LongHold[];
  readonly waits: readonly Wait[];
  /** Where each of its series begins and ends. */
  readonly series: readonly (readonly [from: number, to: number])[];
  /** Where its uses begin. */
  readonly usesAt: number;
}

interface StoredPeople {
  /** The user, the project and the groups of each person, as indexes of the other lists. */
  readonly people: readonly number[];
  readonly groups: readonly (readonly string[])[];
  /** Users, projects, hosts and codes. */
  readonly texts: readonly string[];
  readonly crossing: readonly (Omit<EndedGrant, 'row' | 'person'> & {
    readonly row: string;
    readonly person: number;
  })[];
}

/** {@link Totals} as JSON and bytes, in parts that a query can leave out. Incidents are stored elsewhere. */
export interface StoredTotals {
  readonly pools: Pick<Totals, 'skipped' | 'missing' | 'lost'> & { readonly ids: readonly RowId[] };
  /** A line of JSON for each id, so that a query parses only its own. */
  readonly rows: string;
  readonly people: StoredPeople | undefined;
  /** The uses of each row. They are the largest part, and bytes are read several times faster than JSON. */
  readonly uses: Uint8Array | undefined;
  readonly series: Uint8Array | undefined;
}

/** Numbers values in the order of their first use. */
class Numbering<Value> {
  readonly #numbers = new Map<Value, number>();
  of = (value: Value): number => entryOf(this.#numbers, value, () => this.#numbers.size);
  get all(): readonly Value[] {
    return [...this.#numbers.keys()];
  }
}

export function storeTotals(totals: Totals): StoredTotals {
  const all = [...totals.rows.values()];
  const [people, texts] = [new Numbering<Person>(), new Numbering<string>()];
  const numbers = new VarintWriter();
  const usesAt: number[] = [];
  for (const row of all) {
    usesAt.push(numbers.length);
    numbers.put(row.uses.size);
    for (const [person, use] of row.uses) {
      const { seatMs, heldMs, grants, longestMs, datedUnits, waits, waitedMs, need, denials } = use;
      const [hosts, wholeMs] = [hostsOf(use), Math.floor(seatMs)];
      const share = [wholeMs, (seatMs - wholeMs) * partsPerMs, heldMs - wholeMs];
      for (const value of [people.of(person), ...share, grants, longestMs, waits, waitedMs, need, hosts.length])
        numbers.put(value);
      for (const host of hosts) numbers.put(texts.of(host));
      numbers.put(datedUnits?.size ?? 0);
      for (const dated of datedUnits ?? []) for (const value of dated) numbers.put(value);
      numbers.put(denials?.size ?? 0);
      for (const [code, times] of denials ?? []) for (const value of [texts.of(code), times]) numbers.put(value);
    }
  }
  const crossing = totals.crossing.map((grant) => ({ ...grant, row: grant.row.key, person: people.of(grant.person) }));
  let seriesAt = 0;
  const rows = all.map((row, at): StoredRow => {
    const { key, peak, peakAtMs, seatMs, fullMs, unknownMs, counts, isNamed, waits } = row;
    return {
      ...{ key, peak, peakAtMs, seatMs, fullMs, unknownMs, counts, isNamed, waits },
      levels: [...row.levels],
      demands: [...row.demands],
      needs: row.needs.store(),
      longHolds: [...row.longHolds.values()],
      series: row.series.map(({ length }) => {
        seriesAt += length;
        return [seriesAt - length, seriesAt];
      }),
      usesAt: usesAt[at]!,
    };
  });
  const groups = new Numbering<string>();
  const fields = people.all.flatMap((one) => [
    texts.of(one.user),
    texts.of(one.project),
    groups.of(JSON.stringify(one.groups)),
  ]);
  return {
    pools: { ids: all.map(({ id }) => id), skipped: totals.skipped, missing: totals.missing, lost: totals.lost },
    rows: rows.map((row) => JSON.stringify(row)).join('\n'),
    people: {
      people: fields,
      groups: groups.all.map((text) => JSON.parse(text) as string[]),
      texts: texts.all,
      crossing,
    },
    uses: numbers.end(),
    series: joined(all.flatMap(({ series }) => series)),
  };
}

/** Adds the totals of the stretch that follows. */
export function addStored(totals: Totals, stretch: StoredTotals, scope?: FeatureScope): void {
  const { pools, people, uses, series } = stretch;
  totals.skipped += pools.skipped;
  totals.missing += pools.missing;
  const lostBefore = totals.lost;
  totals.lost = addLost(lostBefore, pools.lost);
  const lines = stretch.rows.split('\n');
  const rows = new Map<string, { readonly row: RowTotals; readonly usesAt: number }>();
  for (const [at, id] of pools.ids.entries()) {
    if (!isInScope(id, scope)) continue;
    const stored = JSON.parse(lines[at]!) as StoredRow;
    const row = totals.row(stored.key, id);
    row.add(stored);
    row.isNamed ||= stored.isNamed;
    row.needs.add(stored.needs);
    for (const [fromMs, count] of stored.counts) row.noteCount(fromMs, count);
    if (series !== undefined) for (const [from, to] of stored.series) row.series.push(series.subarray(from, to));
    rows.set(stored.key, { row, usesAt: stored.usesAt });
  }
  if (people === undefined || uses === undefined) return;
  const context = { totals, personOf: personLookup(totals, people), texts: people.texts };
  for (const { row, usesAt } of rows.values()) addUses(row, new VarintReader(uses, usesAt), context);
  for (const grant of people.crossing) {
    const lostMs = lostMsOf(lostBefore, grant.isBorrow) + grant.lostMs;
    const row = rows.get(grant.row)?.row;
    if (row !== undefined) totals.noteEnd({ ...grant, lostMs, row, person: context.personOf(grant.person, row) });
  }
}

function personLookup(totals: Totals, { people, groups, texts }: StoredPeople): UseContext['personOf'] {
  const stored = (at: number): Person => ({
    user: texts[people[at]!]!,
    project: texts[people[at + 1]!]!,
    groups: groups[people[at + 2]!]!,
  });
  const known = Array<Person | undefined>(people.length / personFields);
  return (number, row) => {
    if (row.isNamed) return totals.person(stored(personFields * number), row);
    known[number] ??= totals.person(stored(personFields * number));
    return known[number];
  };
}

/** What the numbers of stored uses stand for, and where they are added. */
interface UseContext {
  readonly totals: Totals;
  readonly personOf: (number: number, row: RowTotals) => Person;
  readonly texts: readonly string[];
}

function addUses(row: RowTotals, numbers: VarintReader, { totals, personOf, texts }: UseContext): void {
  for (let uses = numbers.next(); uses > 0; uses--) {
    const use = row.useOf(personOf(numbers.next(), row));
    const wholeMs = numbers.next();
    use.seatMs += wholeMs + numbers.next() / partsPerMs;
    use.heldMs += wholeMs + numbers.next();
    use.grants += numbers.next();
    use.longestMs = Math.max(use.longestMs, numbers.next());
    use.waits += numbers.next();
    use.waitedMs += numbers.next();
    use.need = Math.max(use.need, numbers.next());
    for (let hosts = numbers.next(); hosts > 0; hosts--) totals.addHost(use, texts[numbers.next()]!);
    for (let dates = numbers.next(); dates > 0; dates--) addUnits(use, numbers.next(), numbers.next());
    for (let codes = numbers.next(); codes > 0; codes--) addDenials(use, texts[numbers.next()]!, numbers.next());
  }
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
