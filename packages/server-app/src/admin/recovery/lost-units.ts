import type { UsageLine } from '@lic/core';
import { countedIn } from '../../cluster/peers/first-consumptions.ts';
import type { CountedUnits } from '../../cluster/peers/record-comparisons.ts';

export type UnitRecord = Extract<UsageLine, { kind: 'consumed' | 'unconsumed' }>;

/** The differences between the units that two instances have counted. Each `count` is the part that differs. */
export interface LostUnits {
  /** Consumptions that the other instance lacks. */
  readonly consumptions: readonly UnitRecord[];
  /** Refunds of units that the other instance still counts. */
  readonly refunds: readonly UnitRecord[];
  /** The units to consume again, by feature and version. */
  readonly totals: ReadonlyMap<string, number>;
  /** The number of consumptions that were left out because they resemble one of the other instance. */
  readonly guessed: number;
}

type Theirs = Pick<CountedUnits, 'units' | 'marks' | 'lacksIds'>;

interface Sums {
  consumed: number;
  refunded: number;
}

const nothing: Theirs = { units: [], marks: [], lacksIds: false };
const noSums: Readonly<Sums> = { consumed: 0, refunded: 0 };

/** Compares the records that only this instance has with what the other one has counted since they parted. */
export function lostUnits(records: readonly UnitRecord[], theirs = nothing): LostUnits {
  const resemblesTheirs = countedIn(theirs.marks);
  const own = records.filter(
    (record) => (record.request !== undefined && !theirs.lacksIds) || !resemblesTheirs(record),
  );
  const ownSums = sumsByRequest(own.flatMap((one) => (one.request === undefined ? [] : [[one.request, unitsOf(one)]])));
  const theirSums = sumsByRequest(theirs.units);
  const consumptions: UnitRecord[] = [];
  const refunds: UnitRecord[] = [];
  const totals = new Map<string, number>();
  for (const record of own) {
    const { request, feature, version } = record;
    const count = request === undefined ? unitsOf(record) : difference(ownSums.get(request), theirSums.get(request));
    // The first record of a request stands for all of them.
    if (request !== undefined) ownSums.delete(request);
    if (count > 0) consumptions.push({ ...record, count });
    if (count < 0 && request !== undefined) refunds.push({ ...record, count: -count });
    else totals.set(`${feature} ${version}`, (totals.get(`${feature} ${version}`) ?? 0) + count);
  }
  return { consumptions, refunds, totals, guessed: records.length - own.length };
}

/** A request counts once, and not at all if its client has given up at either instance. */
function difference(own: Sums = noSums, theirs: Sums = noSums): number {
  return Math.max(0, own.consumed - theirs.consumed) - Math.max(0, own.refunded - theirs.refunded);
}

function unitsOf({ kind, count }: UnitRecord): number {
  return kind === 'consumed' ? count : -count;
}

function sumsByRequest(units: Theirs['units']): Map<string, Sums> {
  const byRequest = new Map<string, Sums>();
  for (const [request, count] of units) {
    const sums = byRequest.get(request) ?? { ...noSums };
    if (count > 0) sums.consumed += count;
    else sums.refunded -= count;
    byRequest.set(request, sums);
  }
  return byRequest;
}
