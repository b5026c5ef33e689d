// What a timeline says for a day is what the ledger grants on that day.

import { dayMs } from '@lic/runtime/internal/durations';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { LedgerFixture, licenseText, startMs, type TestFeature } from '../../ledger/testing/ledger-fixture.ts';
import { parseLicense } from '../parse-license.ts';
import { type SeatTimeline, seatTimelines, stepAt, stepCount } from './seat-timelines.ts';
import { seatsServing } from './supplies.ts';
import { timelineLosses } from './timeline-losses.ts';

const days = Array.from({ length: 12 }, (_, day) => startMs + day * dayMs);
const cad = (version: string) => ({ name: 'cad', version });
/** The features that products ask for. */
const asked = [cad('1'), cad('2'), cad('3'), { name: 'mesh', version: '1' }];

/** Every kind of entry. Entries of the same kind add up. */
const kinds: readonly Omit<TestFeature, 'count'>[] = [
  cad('1.0'),
  cad('2'),
  { name: 'bundle', package: [{ ...cad('2.0'), seats: 2 }] },
  { name: 'studio', suite: [cad('1'), cad('3'), { name: 'mesh', version: '1' }] },
  {
    name: 'credits',
    tokens: [
      { ...cad('1'), tokens: 2 },
      { ...cad('2'), tokens: 3 },
    ],
  },
  { name: 'render', metered: 'day' },
  { name: 'review', named: { changesMax: 0, per: 'day' } },
];

const maybe = (max: number) => fc.option(fc.integer({ min: 1, max }), { nil: undefined, freq: 2 });
const entry = fc
  .record({
    kind: fc.nat(kinds.length - 1),
    count: fc.nat(5),
    from: maybe(5),
    length: maybe(4),
    grace: maybe(2),
    more: maybe(2),
  })
  .map(({ kind, count, from, length, grace, more }): TestFeature => {
    const date = (day: number) => new Date(startMs + day * dayMs).toISOString().slice(0, 10);
    const isUncounted = count === 0 && kind < 2;
    return {
      ...kinds[kind]!,
      count: isUncounted ? 'uncounted' : count + 1,
      ...(from && { startsAt: date(from) }),
      ...(length && { expiresAt: date((from ?? -2) + length - 1) }),
      ...(length && grace && { graceDays: grace }),
      ...(more && !isUncounted && kinds[kind]!.named === undefined && { overdraft: more }),
    };
  });

/** One file for each entry. The last may supersede the first. */
const licenseSet = fc
  .tuple(fc.array(entry, { minLength: 2, maxLength: 7 }), fc.boolean())
  .map(([entries, supersedes]) =>
    entries.map((one, at) =>
      licenseText([one], { id: `L${at}`, ...(supersedes && at === entries.length - 1 && { supersedes: ['L0'] }) }),
    ),
  );

const timelinesOf = (texts: readonly string[]) =>
  seatTimelines(
    texts.map((text) => parseLicense(text)),
    startMs,
  );

/** With overdraft. */
function countOn(atMs: number): (timeline: SeatTimeline) => number {
  return (timeline) => stepCount(stepAt(timeline, atMs)) + (stepAt(timeline, atMs).overdraft ?? 0);
}

const grantsMax = 25;

/** How many clients, one after the other, get a seat or a unit. Afterwards they leave. */
function granted(fixture: LedgerFixture, { name, version }: { name: string; version: string }): number {
  const clients = [];
  while (clients.length < grantsMax) {
    const client = fixture.client(`c${fixture.index}`, { user: `u${clients.length}` });
    const reply = name === 'render' ? client.consume(name) : client.checkout(name, { version });
    if (reply.kind === 'denied') break;
    clients.push(client);
  }
  for (const client of clients) client.goodbye();
  return clients.length;
}

it('has the seats, tokens and units that the ledger grants on each day', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(licenseSet, ([license = '', ...others]) => {
      const fixture = new LedgerFixture([], { license, others });
      const timelines = timelinesOf([license, ...others]);
      const serving = seatsServing(timelines);
      for (const atMs of days) {
        fixture.atMs = atMs;
        fixture.run({ kind: 'tick' });
        for (const one of [...asked, { name: 'render', version: '1' }, { name: 'review', version: '1' }]) {
          const expected = Math.min(grantsMax, serving(one.name, one.version, countOn(atMs)));
          expect(granted(fixture, one), `${one.name} ${one.version} on day ${days.indexOf(atMs)}`).toBe(expected);
        }
      }
    }),
    { seed: 1, numRuns: process.env.LIC_LONG === '1' ? 150 : 15 },
  );
});

it('finds the first day on which any checkout has fewer seats', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(licenseSet, licenseSet, (old, changed) => {
      const [before, after] = [timelinesOf(old), timelinesOf(changed)];
      const [was, will] = [seatsServing(before), seatsServing(after)];
      const isFewer = (atMs: number): boolean =>
        [countOn(atMs), (timeline: SeatTimeline) => stepCount(stepAt(timeline, atMs))].some((countOf) =>
          ['1', '2', '3'].some((version) => will('cad', version, countOf) < was('cad', version, countOf)),
        );
      expect(timelineLosses(before, after).find(({ feature }) => feature === 'cad')?.atMs).toBe(days.find(isFewer));
    }),
    { seed: 2, numRuns: 100 },
  );
});
