import type { PolicyRule } from '@lic/core';
import { allSteps } from '@lic/core/internal';
import { LedgerFixture, type TestFeature } from '@lic/core/internal/testing';
import type { Query, StatusReport } from '@lic/protocol';
import { queryLimits, withAllPools } from '@lic/protocol/internal';
import { summarizeTriad } from '@lic/protocol/internal/api';
import { describe, expect, it } from 'vitest';
import { poolPage } from '../../admin/queries/pool-page.ts';
import { publicAnswer } from '../../admin/queries/public-answers.ts';
import { parseReport, poolsInReport, poolsPerStep } from './report-pools.ts';
import { charsOf, statusLimits } from './status-limits.ts';
import { ash, factsIn, statusOfAsh } from './status-of-ash.test.fixture.ts';

const times = <Item>(length: number, itemAt: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemAt(at));

/** Each of the users has a seat of every feature reserved. */
function reserving(features: number, users: number): LedgerFixture {
  const fixture = new LedgerFixture(times(features, (at) => ({ name: `feature-${at}`, count: users + 1 })));
  const rules = times(
    users,
    (at): PolicyRule => ({ line: at + 1, feature: '*', kind: 'reserve', by: 'user', name: `user-${at}`, count: 1 }),
  );
  fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  return fixture;
}

async function reportOf({ ledger }: LedgerFixture, isFull = true): Promise<StatusReport> {
  const { status, world } = statusOfAsh({ facts: { [ash]: factsIn('in-control') }, parts: { ledger } });
  const report = status.report(isFull);
  await world.run({ forMs: statusLimits.everyMs });
  return report;
}

const pageOf = (fixture: LedgerFixture, query: Omit<Query<'pools'>, 'verb'>) =>
  allSteps(poolPage({ ledger: fixture.ledger, clock: { stampMs: () => fixture.atMs } }, { verb: 'pools', ...query }));

describe('with many reservations for every feature', { tags: 'slow' }, () => {
  it.each([true, false])('a report has all pools, and a bounded number of reservations (full: %s)', async (isFull) => {
    const { pools, poolsCut } = await reportOf(reserving(300, 100), isFull);
    expect([poolsCut, pools.length, pools.every(({ reserved }) => reserved === 100)]).toEqual([undefined, 300, true]);
    expect(charsOf(pools)).toBeLessThan(1.25 * statusLimits.reservationCharsMax);
    expect(pools[0]?.reservations).toHaveLength(100);
    for (const pool of pools) expect(pool.reservationsCut === true).toBe(pool.reservations === undefined);
  });

  it('pages of a bounded size complete the report', async () => {
    const fixture = reserving(250, 120);
    const report = await reportOf(fixture);
    expect(report.pools[0]).toMatchObject({ reserved: 120, reservations: { length: 100 }, reservationsCut: true });
    const sizes: number[] = [];
    const ask = async (query: Query<'pools'>) => {
      const page = pageOf(fixture, query);
      sizes.push(charsOf(page));
      return page;
    };
    const { pools } = await withAllPools(report, ask, { count: queryLimits.reservationsMax });
    expect(
      pools.map(({ feature, reservations, reservationsCut }) => [feature, reservations?.length, reservationsCut]),
    ).toEqual(times(250, (at) => [`feature-${at}`, 120, undefined]));
    expect(sizes).toHaveLength(2);
    expect(sizes[0]).toBeLessThan(1.01 * statusLimits.pageCharsMax);
  });

  it('pages of other licenses are not mixed into a report', async () => {
    const fixture = reserving(1, 101);
    const ask = async (query: Query<'pools'>) => ({ ...pageOf(fixture, query), licenseHash: 'other' });
    await expect(withAllPools(await reportOf(fixture), ask, { count: 101 })).rejects.toMatchObject({ code: 'BUSY' });
  });

  it('the pools of a report are read, and checked on a standby, a few in each step', async () => {
    const fixture = reserving(4 * poolsPerStep, 1);
    expect([...poolsInReport(fixture.ledger, fixture.atMs, new Set())]).toHaveLength(4);
    const report = await reportOf(fixture);
    expect([...parseReport(report)]).toHaveLength(4);
    expect(allSteps(parseReport(report))).toEqual(report);
    expect(() => allSteps(parseReport({ ...report, pools: [...report.pools, {}] }))).toThrow('feature');
  });
});

it('lists the pools that serve a feature, and counts those that a page skips', () => {
  const cad = { name: 'cad', version: '1.0' };
  const fixture = new LedgerFixture([
    { name: 'cam', count: 1 },
    { ...cad, count: 1 },
    { name: 'studio', count: 1, suite: [cad] },
  ]);
  expect(pageOf(fixture, { feature: 'cad', limit: 1 })).toMatchObject({
    rows: [{ feature: 'cad' }],
    total: 2,
    next: 1,
  });
  const last = pageOf(fixture, { feature: 'cad', offset: 1 });
  expect([last.rows.map(({ feature }) => feature), last.next]).toEqual([['studio'], undefined]);
});

it('begins a page again if the licenses change while it is being read', () => {
  const named = (...names: readonly string[]): TestFeature[] => names.map((name) => ({ name, count: 1 }));
  const fixture = new LedgerFixture(named('cad', 'cam'));
  const before = pageOf(fixture, {});
  const steps = poolPage({ ledger: fixture.ledger, clock: { stampMs: () => fixture.atMs } }, { verb: 'pools' });
  steps.next();
  fixture.install(named('cad', 'solver'));
  const page = allSteps(steps);
  expect(page).not.toEqual(before);
  expect(page).toEqual(pageOf(fixture, {}));
});

it('lists a pool to a caller without a role, but not for whom its seats are reserved', () => {
  const page = pageOf(reserving(2, 2), { limit: 1, reservations: 1 });
  expect(publicAnswer('pools', page, true)).toEqual(page);
  expect(publicAnswer('pools', page, false)).toEqual({
    ...page,
    rows: [{ ...page.rows[0], reservations: [{ by: 'user', name: '***', count: 1 }], reservationsCut: true }],
  });
});

it('lists fewer grants if their names are long, and counts all', { tags: 'slow' }, async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1_000 }]);
  const name = '"'.repeat(128);
  const client = fixture.client('ann', { user: name, host: name });
  for (let taken = 0; taken < statusLimits.grantsMax; taken++) client.take('cad');
  const report = await reportOf(fixture);
  expect(report).toMatchObject({ grantsCut: true, grantCount: 1_000, pools: [{ inUse: 1_000 }] });
  expect(charsOf(report.grants)).toBeLessThanOrEqual(statusLimits.grantCharsMax + 2);
});

it('flags pools that exceed a report, and keeps their totals right', { tags: 'slow' }, async () => {
  const longName = (text: string): string => text.padEnd(64, 'x');
  const packages = times(
    12,
    (one): TestFeature => ({
      name: longName(`package-${one}`),
      count: 1,
      expiresAt: one === 11 ? '2029-01-01' : '2030-01-01',
      graceDays: 1,
      package: times(1_000, (at) => ({ name: longName(`feature-${one}-${at}`), version: '1' })),
    }),
  );
  const fixture = new LedgerFixture(packages);
  const last = longName('feature-11-999');
  fixture.client('ann').take(last);
  const report = await reportOf(fixture, false);
  expect(report).toMatchObject({ poolsCut: true, poolTotals: { pools: 12_000, licensed: 12_000 } });
  expect(charsOf(report.pools)).toBeLessThanOrEqual(statusLimits.poolCharsMax + 2);
  const whole = await withAllPools(report, async (query) => pageOf(fixture, query));
  expect([whole.pools.length, whole.poolsCut]).toEqual([12_000, undefined]);
  expect(allSteps(summarizeTriad(report))).toMatchObject({ full: [last], nextEnd: { count: 1_000 } });
  expect(allSteps(summarizeTriad(whole))).toEqual(allSteps(summarizeTriad(report)));
});
