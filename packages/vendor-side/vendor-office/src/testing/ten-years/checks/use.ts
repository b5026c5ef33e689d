import type { GrantView } from '@lic/core';
import { type Feature, featureNames, isStock } from '../model/catalog.ts';
import { covers, daysFrom, usableOn } from '../model/pools.ts';
import { dateOf } from '../model/sold.ts';
import { SiteLedger } from '../site-ledger.ts';
import type { SentFile } from './sent-file.ts';

// Whether use counts twice or ends is not modeled. A real ledger shows it: all seats are taken before a change, and
// all that are free after it.

/** A day on which use of a feature counts twice or ends, although it is paid for. */
export interface Harm {
  readonly feature: Feature;
  readonly day: number;
}

export function includesHarm(harms: readonly Harm[], { feature, day }: Harm): boolean {
  return harms.some((one) => one.feature === feature && one.day === day);
}

/**
 * Whether the clerk has confirmed that use ends on the harm's day, and each file since has kept that end. The office
 * already warns while the other pool has only an unpaid grace period, and does not repeat a warning.
 */
export function wasAnnounced({ feature, day }: Harm, sent: readonly SentFile[]): boolean {
  const lastWithout = sent.findLastIndex((file) => !mayMove(feature, [file, day - 1], [file, day]));
  return sent
    .slice(lastWithout + 1)
    .flatMap(({ confirmed }) => confirmed)
    .filter(({ features }) => features?.includes(feature))
    .some(({ cause }) => cause?.code === 'useEndsWithPool' && cause.until === dateOf(day - 1));
}

/** A file in effect on a day. */
type Moment = readonly [file: SentFile, day: number];

const movable = featureNames.filter((feature) => !isStock(feature));

/** The features whose use is harmed if a file is loaded on the day of its issue. */
export function harmedAtLoad(before: SentFile, file: SentFile): Feature[] {
  const day = file.issuedOn;
  return movable.filter(
    (feature) => mayMove(feature, [before, day], [file, day]) && isHarmed(feature, [before, day], [file, day]),
  );
}

/** What a file does to use on later days. A ledger is not asked again about a `known` harm whose move remains. */
export function laterHarms(file: SentFile, known: readonly Harm[]): Harm[] {
  return movable.flatMap((feature) => {
    const own = file.grants.filter((one) => one.feature === feature);
    if (own.every(({ key }) => key === own[0]?.key)) return [];
    return daysFrom(
      file.issuedOn,
      own.map(({ last }) => last + 1),
    )
      .filter((day) => day > file.issuedOn && mayMove(feature, [file, day - 1], [file, day]))
      .filter((day) => includesHarm(known, { feature, day }) || isHarmed(feature, [file, day - 1], [file, day]))
      .map((day) => ({ feature, day }));
  });
}

function countsAt(feature: Feature, [{ grants }, day]: Moment): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { key, first, last, quantity } of grants.filter((one) => one.feature === feature))
    if (first <= day && day <= last) counts.set(key, (counts.get(key) ?? 0) + quantity);
  return counts;
}

/** A ledger is asked only if a pool ends beside another one, or shrinks while another one grows. */
function mayMove(feature: Feature, from: Moment, to: Moment): boolean {
  const [before, after] = [countsAt(feature, from), countsAt(feature, to)];
  const grows = [...after].some(([key, count]) => count > (before.get(key) ?? 0));
  return after.size > 0 && [...before].some(([key, count]) => !after.has(key) || (grows && after.get(key)! < count));
}

function isHarmed(feature: Feature, before: Moment, after: Moment): boolean {
  const [[old, since], [file, day]] = [before, after];
  if (feature === 'render' && since < day && dateOf(day).endsWith('-01')) return false;
  const servers = new SiteLedger(since);
  servers.add(old);
  const used = feature === 'render' ? servers.consumeAll(feature) : 0;
  const jobs = feature === 'render' ? [] : servers.takeAll(feature);
  if (old === file) servers.advance(day);
  else servers.add(file);
  const running = jobs.filter(({ id, state }) => servers.ledger.grant(id)?.state === state);
  if (jobs.some((job) => !running.includes(job) && covers(file.pools, job, day))) return true;
  const seats = (some: readonly GrantView[]): number => some.reduce((sum, { count }) => sum + count, 0);
  const total =
    feature === 'render' ? used + servers.consumeAll(feature) : seats([...running, ...servers.takeAll(feature)]);
  return total > Math.max(mostAt(feature, before), mostAt(feature, after));
}

function mostAt(feature: Feature, [{ pools }, day]: Moment): number {
  return pools.reduce((sum, pool) => (pool.feature === feature ? sum + usableOn(pool, day).most : sum), 0);
}
