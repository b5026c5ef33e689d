import type { Query } from '@lic/protocol';
import { queryLimits } from '@lic/protocol/internal';
import { type HeapItem, IndexedHeap } from '@lic/runtime/internal/collections';

/** Rows that are looked at in one step, which takes well below a millisecond. */
export const rowsPerStep = 128;

/** Which rows are wanted. */
export type Search = Pick<Query<'queue'>, 'q' | 'offset' | 'limit'> & { readonly sort?: string };

type SortValue = string | number;

/** How rows of one kind are searched. */
export interface Searched<Row> {
  /** The text that words are looked for in. It must have nothing that the caller may not see. */
  textOf(row: Row): string;
  /** Filters the rows before the words do. */
  isWanted?(row: Row): boolean;
  /** Filters the rows that the words have found. It is asked once for each of them. */
  isListed?(row: Row): boolean;
  /** Whether the row was on an earlier page. */
  isPast?(row: Row): boolean;
  /** Whether the search ends with its page, which is then all that `total` counts. */
  readonly endsWithPage?: boolean;
  /** The value that each order sorts by. With any other `sort`, the rows keep their order. */
  readonly orders?: Readonly<Record<string, ((row: Row) => SortValue) | undefined>>;
}

/** The words of a search, in lower case. */
export const wordsOf = (q = ''): readonly string[] => q.toLowerCase().match(/\S+/g) ?? [];

/** Finds a page of rows, in steps between which other work can run. Unless it sorts, it keeps only that page. */
export function* search<Row>(
  all: Iterable<Row>,
  { q, sort = '', offset = 0, limit = queryLimits.rowsDefault }: Search,
  searched: Searched<NoInfer<Row>>,
): Generator<void, { rows: Row[]; total: number; hasMore: boolean }> {
  const words = wordsOf(q);
  const valueIn = searched.orders?.[sort.replace(/^-/, '')];
  const byValue = new Map<SortValue, Row[]>();
  const rows: Row[] = [];
  let [seen, total, ahead] = [0, 0, 0];
  for (const row of all) {
    if (++seen % rowsPerStep === 0) yield;
    if (searched.isWanted?.(row) === false) continue;
    const text = words.length === 0 ? '' : searched.textOf(row).toLowerCase();
    if (!words.every((word) => text.includes(word)) || searched.isListed?.(row) === false) continue;
    total++;
    if (searched.isPast?.(row) === true) continue;
    if (valueIn !== undefined) addTo(byValue, valueIn(row), row);
    else if (ahead >= offset && rows.length < limit) rows.push(row);
    ahead++;
    if (searched.endsWithPage === true && ahead > offset + limit) break;
  }
  const hasMore = ahead > offset + limit;
  if (valueIn === undefined) return { rows, total: searched.endsWithPage === true ? rows.length : total, hasMore };
  return { rows: (yield* firstRows(byValue, sort.startsWith('-'), offset + limit)).slice(offset), total, hasMore };
}

/** Converts the rows of a page, one in each step, since the groups of a row's user may take many patterns to find. */
export function* mapInSteps<Row, Shown>(rows: Iterable<Row>, show: (row: Row) => Shown): Generator<void, Shown[]> {
  const shown: Shown[] = [];
  for (const row of rows) {
    shown.push(show(row));
    yield;
  }
  return shown;
}

/** Collects the wanted rows, in steps between which other work can run. */
export function* filterInSteps<Row>(all: Iterable<Row>, isWanted: (row: Row) => boolean): Generator<void, Row[]> {
  const rows: Row[] = [];
  let seen = 0;
  for (const row of all) {
    if (++seen % rowsPerStep === 0) yield;
    if (isWanted(row)) rows.push(row);
  }
  return rows;
}

function addTo<Row>(byValue: Map<SortValue, Row[]>, value: SortValue, row: Row): void {
  const equal = byValue.get(value);
  if (equal === undefined) byValue.set(value, [row]);
  else equal.push(row);
}

/** Created lazily, because that is slow and most servers never sort. */
let names: Intl.Collator | undefined;

function compare(a: SortValue, b: SortValue): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  names ??= new Intl.Collator('en', { numeric: true });
  return names.compare(String(a), String(b));
}

/** Sorts with a heap, because `Array.sort` can't pause. Rows with equal values keep their order. */
function* firstRows<Row>(
  byValue: ReadonlyMap<SortValue, readonly Row[]>,
  isDescending: boolean,
  count: number,
): Generator<void, Row[]> {
  const sign = isDescending ? -1 : 1;
  const heap = new IndexedHeap<HeapItem & { value: SortValue }>((a, b) => sign * compare(a.value, b.value) < 0);
  for (const value of byValue.keys()) {
    heap.add({ value, heapIndex: -1 });
    if (heap.size % rowsPerStep === 0) yield;
  }
  const rows: Row[] = [];
  for (let next = heap.first(); next !== undefined; next = heap.first()) {
    heap.delete(next);
    for (const row of byValue.get(next.value) ?? []) {
      if (rows.length === count) return rows;
      // Taking a value from the heap needs many comparisons.
      if (rows.push(row) % (rowsPerStep / 4) === 0) yield;
    }
  }
  return rows;
}
