import type { RecordedSeats, UsageRecord } from '@lic/core';
import { hourMs, minuteMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import type { UnchainedRecord } from '../records/mask.ts';
import { type SummaryOptions, UsageReport } from './usage-summary.ts';

/** A record at the given hour of 17 December 2026, UTC. Hours beyond 24 fall on the following days. */
const at = (hour: number, record: UsageRecord): UnchainedRecord => ({
  n: 1,
  at: new Date(Date.UTC(2026, 11, 17) + hour * hourMs).toISOString(),
  ...record,
});
const since = (hour: number): string => at(hour, { kind: 'opened' }).at;
const seats = (user: string, inUse: number, changes: Partial<RecordedSeats> = {}): RecordedSeats => ({
  grant: `g-${user}`,
  feature: 'compare',
  version: '12.0',
  count: 1,
  user,
  host: 'ws1',
  inUse,
  seats: 2,
  ...changes,
});
const granted = (hour: number, user: string, inUse: number) => at(hour, { kind: 'granted', ...seats(user, inUse) });
const ended = (hour: number, user: string, inUse: number, begin: number) =>
  at(hour, { kind: 'ended', ...seats(user, inUse), since: since(begin), reason: 'checkedIn' });

function summary(records: readonly UnchainedRecord[], options: Partial<SummaryOptions> = {}, nowMs?: number) {
  const always = { fromMs: Number.NEGATIVE_INFINITY, toMs: Number.POSITIVE_INFINITY };
  const report = new UsageReport({ span: always, per: 'day', features: undefined, ...options });
  for (const record of records) report.take(record);
  return report.end(nowMs);
}

/**
 * Ana holds a seat from 9 to 12 and Ben from 10 to 14, so both seats are taken from 10 to 12. Cem's grant spans
 * midnight and has not ended.
 */
const day = [
  granted(9, 'ana', 1),
  granted(10, 'ben', 2),
  ended(12, 'ana', 1, 9),
  ended(14, 'ben', 0, 10),
  granted(22, 'cem', 1),
  at(30, { kind: 'opened' }),
];

describe('a report', () => {
  it('reports the peak of a pool, when it was reached, and how long no seat was free', () => {
    const { from, to, pools } = summary(day);
    expect([from, to]).toEqual([since(9), since(30)]);
    expect(pools).toEqual([
      {
        feature: 'compare',
        version: '12.0',
        seats: 2,
        peak: 2,
        peakAt: since(10),
        fullMs: 2 * hourMs,
        seatMs: 15 * hourMs,
        periods: [
          { from: since(0), peak: 2, peakAt: since(10), fullMs: 2 * hourMs, seatMs: 9 * hourMs },
          { from: since(24), peak: 1, peakAt: since(24), fullMs: 0, seatMs: 6 * hourMs },
        ],
      },
    ]);
  });

  it("counts booked seats for the booking's user while no checkout has drawn them", () => {
    const { pools, users } = summary([
      at(9, { kind: 'granted', ...seats('ana', 2, { count: 2 }), booked: 2 }),
      at(10, { kind: 'booked', ...seats('ana', 2) }),
      at(10, { kind: 'granted', ...seats('ben', 2), fromBooking: true }),
      ended(11, 'ben', 2, 10),
      at(11, { kind: 'booked', ...seats('ana', 2, { count: 2 }) }),
      at(12, { kind: 'ended', ...seats('ana', 0, { count: 2 }), since: since(9), reason: 'checkedIn' }),
    ]);
    expect(pools).toMatchObject([{ peak: 2, seatMs: 6 * hourMs }]);
    expect(users).toMatchObject([
      { user: 'ana', seatMs: 5 * hourMs },
      { user: 'ben', seatMs: hourMs },
    ]);
  });

  it('counts the seats held in a period, whenever their grants began or ended', () => {
    const span = { fromMs: Date.parse(since(11)), toMs: Date.parse(since(13)) };
    const { from, to, pools, users } = summary(day, { span });
    expect([from, to]).toEqual([since(11), since(13)]);
    expect(pools).toMatchObject([{ peak: 2, peakAt: since(11), fullMs: hourMs, seatMs: 3 * hourMs }]);
    expect(users).toEqual([
      { feature: 'compare', user: 'ben', hosts: 1, grants: 1, seatMs: 2 * hourMs, longestMs: 2 * hourMs },
      { feature: 'compare', user: 'ana', hosts: 1, grants: 1, seatMs: hourMs, longestMs: hourMs },
    ]);
  });

  it('extends to the present if no later record exists', () => {
    const now = Date.parse(since(12));
    expect(summary([granted(9, 'ana', 2)], {}, now)).toMatchObject({
      to: since(12),
      pools: [{ fullMs: 3 * hourMs }],
      users: [{ seatMs: 3 * hourMs }],
    });
    const span = { fromMs: 0, toMs: Date.parse(since(10)) };
    expect(summary([granted(9, 'ana', 2)], { span }, now)).toMatchObject({
      to: since(10),
      pools: [{ fullMs: hourMs }],
    });
  });

  it('includes a period with held seats and no records', () => {
    const span = { fromMs: Date.parse(since(24)), toMs: Number.POSITIVE_INFINITY };
    const held = { from: since(24), to: since(30), users: [{ user: 'ana', seatMs: 6 * hourMs }] };
    expect(summary([granted(9, 'ana', 1)], { span }, Date.parse(since(30)))).toMatchObject(held);
    expect(summary([granted(9, 'ana', 1)], { span })).toMatchObject({ from: null, to: null, pools: [{ peak: 0 }] });
  });

  it('counts a peak of zero duration, and no peak in an uncounted pool', () => {
    const crowd = [granted(9, 'ana', 1), granted(9, 'ben', 2), ended(9, 'ben', 1, 9)];
    expect(summary(crowd).pools).toMatchObject([{ peak: 2, fullMs: 0 }]);
    const uncounted = at(9, { kind: 'granted', ...seats('ana', 9, { seats: null }) });
    expect(summary([uncounted, at(10, { kind: 'opened' })]).pools).toMatchObject([
      { seats: null, peak: 9, fullMs: 0, seatMs: 9 * hourMs },
    ]);
  });

  it("reports who used what for how long, even if the grant's first record was deleted", () => {
    const { users } = summary([ended(14, 'ben', 0, 10), granted(15, 'ben', 1), at(16, { kind: 'opened' })]);
    expect(users).toMatchObject([{ user: 'ben', grants: 2, seatMs: 5 * hourMs, longestMs: 4 * hourMs }]);
  });

  it('counts denials by code and user, including aggregated ones and those after a wait', () => {
    const denied = (user: string, times?: number) =>
      at(9, {
        kind: 'denied',
        code: 'NO_SEATS',
        feature: 'compare',
        count: 1,
        user,
        host: 'h',
        ...(times && { times }),
      });
    const place = { place: 'q1', feature: 'compare', count: 1 };
    const { denials } = summary([
      denied('ana'),
      denied('ben'),
      denied('ben', 7),
      at(9, { kind: 'queued', ...place, user: 'cem', host: 'h', until: since(10) }),
      at(10, { kind: 'unqueued', ...place, why: 'waitOver', code: 'WAIT_OVER' }),
    ]);
    expect(denials).toEqual([
      {
        feature: 'compare',
        code: 'NO_SEATS',
        times: 9,
        users: [
          { user: 'ben', times: 8 },
          { user: 'ana', times: 1 },
        ],
      },
      { feature: 'compare', code: 'WAIT_OVER', times: 1, users: [{ user: 'cem', times: 1 }] },
    ]);
  });

  it('lists the longest waits with their outcomes, including unfinished ones', () => {
    const queued = (hour: number, place: string, user: string) =>
      at(hour, { kind: 'queued', place, feature: 'compare', count: 1, user, host: 'h', until: since(90) });
    const short = Array.from({ length: 12 }, (_, index) => [
      queued(12, `s${index}`, 'short'),
      at(12 + index / 60, { kind: 'unqueued', place: `s${index}`, feature: 'compare', count: 1, why: 'cancelled' }),
    ]);
    const { waits } = summary([
      queued(9, 'q1', 'ana'),
      queued(10, 'q2', 'ben'),
      at(12, { kind: 'granted', ...seats('ana', 1), place: 'q1' }),
      ...short.flat(),
      at(14, { kind: 'opened' }),
    ]);
    expect(waits).toHaveLength(10);
    expect(waits.slice(0, 3)).toMatchObject([
      { user: 'ben', waitedMs: 4 * hourMs, outcome: 'waiting', since: since(10) },
      { user: 'ana', waitedMs: 3 * hourMs, outcome: 'granted' },
      { user: 'short', waitedMs: 11 * minuteMs, outcome: 'cancelled' },
    ]);
  });

  it('counts suite seats and tokens separately', () => {
    const takes = { feature: 'units', version: '1.0', count: 4 };
    const mesh = { feature: 'mesh', version: '3.0', takes, seats: 10 };
    const records = [at(9, { kind: 'granted', ...seats('ana', 4, mesh) }), at(10, { kind: 'opened' })];
    const expected = { pools: [{ feature: 'units', peak: 4, seats: 10 }], users: [{ feature: 'mesh', user: 'ana' }] };
    expect(summary(records)).toMatchObject(expected);
    expect(summary(records, { features: new Set(['units']) })).toMatchObject(expected);
  });

  it('counts units of metered features by period and user, without those that were given back', () => {
    const render = { feature: 'render', version: '1.0' };
    const used = (hour: number, user: string, count: number) =>
      at(hour, { kind: 'consumed', ...render, count, user, host: 'h', left: 0 });
    const { units } = summary([
      used(9, 'ana', 5),
      used(10, 'ben', 30),
      at(11, { kind: 'unconsumed', ...render, count: 5 }),
      used(25, 'ana', 7),
    ]);
    expect(units).toEqual([
      {
        ...render,
        used: 37,
        periods: [
          { from: since(0), used: 30 },
          { from: since(24), used: 7 },
        ],
        users: [
          { user: 'ben', used: 30 },
          { user: 'ana', used: 7 },
        ],
      },
    ]);
  });

  it('covers only the requested features, and is empty without records', () => {
    expect(summary(day, { features: new Set(['merge']) })).toMatchObject({ from: since(9), pools: [], users: [] });
    expect(summary([])).toEqual({
      from: null,
      to: null,
      incidents: [],
      pools: [],
      units: [],
      denials: [],
      waits: [],
      users: [],
    });
  });
});
