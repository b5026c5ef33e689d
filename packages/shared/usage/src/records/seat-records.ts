import type { RecordedSeats } from '@lic/core';
import type { UnchainedRecord } from './mask.ts';

/** A record that says how many seats of a pool are in use. */
export type SeatRecord = Extract<UnchainedRecord, RecordedSeats>;

export const isStart = (record: SeatRecord) => record.kind === 'granted' || record.kind === 'borrowed';
export const isEnd = (record: SeatRecord) => record.kind === 'ended' || record.kind === 'borrowEnded';

export const poolKey = ({ feature, version }: Pick<RecordedSeats, 'feature' | 'version'>) => `${feature} ${version}`;

/** Returns the value of a key, and creates it first if it is missing. */
export function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  const known = map.get(key);
  if (known !== undefined) return known;
  const made = make();
  map.set(key, made);
  return made;
}
