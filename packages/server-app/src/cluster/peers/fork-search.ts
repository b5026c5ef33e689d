import { questionRecordsMax, type RecordMark } from './rival-exchange.ts';

/**
 * A search for the last usage record that two instances share. A record's hash covers all records before it, so the
 * instances agree up to one record, and in none after it.
 */
export interface ForkSearch {
  /** No record up to this one is known to differ. */
  readonly low: number;
  /** Whether both have record `low`, as opposed to one side having deleted it. Both have record 0. */
  readonly isShared: boolean;
  /** The first record that the other side is known to lack. */
  readonly high: number;
}

/** One record on both sides. */
export interface ComparedRecord {
  readonly n: number;
  readonly mine: RecordMark;
  readonly theirs: RecordMark;
}

/** The search over this server's records, of which `first` to `records` are in its files. */
export function beginSearch({ first, records }: { readonly first: number; readonly records: number }): ForkSearch {
  const low = Math.max(0, first - 1);
  return { low, isShared: low === 0, high: records + 1 };
}

/** Evenly spaced records that are still in doubt, including the last one. None once the search has ended. */
export function nextNumbers({ low, high }: ForkSearch): readonly number[] {
  const inDoubt = high - low - 1;
  const count = Math.min(inDoubt, questionRecordsMax);
  return Array.from({ length: count }, (_, at) => low + Math.ceil(((at + 1) * inDoubt) / count));
}

/** The search after these records, in ascending order, were compared. It is the same object if nothing was learned. */
export function narrowed(search: ForkSearch, compared: readonly ComparedRecord[]): ForkSearch {
  let next = search;
  for (const { n, mine, theirs } of compared) {
    if (mine === 'later' || theirs === 'later') break;
    if (mine === 'deleted' || theirs === 'deleted') next = { ...next, low: n, isShared: false };
    else if (mine === theirs) next = { ...next, low: n, isShared: true };
    else return { ...next, high: n };
  }
  return next;
}
