import type { LicenseFeature } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { expect, it, onTestFinished } from 'vitest';
import { PullLoop, type PullMode } from './pull-loop.ts';

const [minuteMs, hourMs] = [60_000, 3_600_000];
const permanent: LicenseFeature = { name: 'cad', version: '1.0', count: 5 };
/** Virtual time begins on 2026-01-01, so these seats end after `days`. */
const lasting = (days: number): LicenseFeature => ({ ...permanent, expiresAt: `2026-01-0${days}` });
const slow = { tags: 'slow' };

/** A server's loop. The test changes the fields of `site`, as administrators and the vendor would. */
function serverWith(features: LicenseFeature[], seed = 1) {
  const world = createVirtualWorld({ seed });
  const runtime = world.runtime('server');
  const site = { mode: 'on' as PullMode, failsNext: 0, saved: 0, isDiskFull: false, license: { features }, timeMs: 0 };
  const [tries, successes]: [number[], number[]] = [[], []];
  const puller = {
    mode: async () => site.mode,
    async pull() {
      tries.push(world.nowMs);
      if (site.failsNext-- > 0) throw new Error('The vendor does not answer.');
      successes.push(world.nowMs);
      site.saved = 0;
      return undefined;
    },
    readFailures: async () => site.saved,
    async writeFailures(count: number) {
      if (site.isDiskFull) throw new Error('The disk is full.');
      site.saved = count;
    },
  };
  const delay = new AnswerDelay(world, onTestFinished);
  // The loop polls the reads for virtual days, so only the writes are late.
  delay.writes(puller, 'pull', 'writeFailures');
  const start = (): PullLoop => {
    const loop = new PullLoop({ runtime, logger: silentLogger, inForce: () => site, puller });
    void loop.watch();
    return loop;
  };
  const pass = async (forMs: number): Promise<void> => {
    await world.settle();
    await world.run({ forMs });
  };
  const gaps = (): number[] => tries.slice(1).map((atMs, at) => atMs - tries[at]!);
  return { world, runtime, site, tries, successes, start, pass, gaps };
}

it('pulls soon after it is turned on, and never while it is off', async () => {
  const { site, tries, start, pass } = serverWith([lasting(1)]);
  site.mode = 'manual';
  start();
  await pass(hourMs);
  expect(tries).toEqual([]);
  site.mode = 'on';
  await pass(20_000);
  expect(tries).toHaveLength(1);
  site.mode = 'none';
  await pass(hourMs);
  expect(tries).toHaveLength(1);
});

it('pulls soon after its start and then daily, at other times than another server', slow, async () => {
  const servers = [1, 2].map((seed) => serverWith([permanent], seed));
  for (const { start, pass, tries, gaps } of servers) {
    start();
    await pass(dayMs);
    expect(tries[0]).toBeLessThan(minuteMs);
    expect(gaps()).toEqual([expect.toSatisfy((gapMs: number) => gapMs > dayMs / 2)]);
  }
  expect(servers[0]?.tries[1]).not.toBe(servers[1]?.tries[1]);
});

it.each<[string, LicenseFeature[], boolean]>([
  ['near the end', [lasting(2)], true],
  ['near the end of an add-on', [permanent, lasting(2)], true],
  ['before a grace period', [{ ...lasting(2), graceDays: 30 }], true],
  ['long after the end of one feature', [permanent, { ...permanent, name: 'cam', expiresAt: '2025-01-01' }], true],
  ['a week before the end', [lasting(7)], false],
  ['once the renewal is loaded', [lasting(2), { ...permanent, startsAt: '2026-01-03' }], false],
])('chooses between hourly and daily pulls %s', async (_name, features, isHourly) => {
  const { start, pass, tries } = serverWith(features);
  start();
  await pass(hourMs);
  expect(tries).toHaveLength(isHourly ? 2 : 1);
});

it('follows a license that is loaded during a daily wait, and license time that is ahead of the clock', async () => {
  const { site, runtime, start, pass, tries } = serverWith([permanent]);
  start();
  await pass(hourMs);
  site.license = { features: [lasting(9)] };
  site.timeMs = runtime.now() + 8 * dayMs;
  await pass(minuteMs);
  expect(tries).toHaveLength(2);
});

it.each([0, hourMs, -hourMs, -30 * dayMs])(
  'gets a renewal within two hours, despite a failed try and a clock that jumps by %i ms',
  slow,
  async (jumpMs) => {
    for (let seed = 0; seed < 8; seed++) {
      const { world, runtime, site, start, pass, successes } = serverWith([lasting(1)], seed);
      site.timeMs = runtime.now();
      start();
      // The worst moment for a renewal is just after a pull.
      await pass(10_000);
      expect(successes).toHaveLength(1);
      const endMs = world.nowMs + 2 * hourMs - Math.max(0, jumpMs);
      site.failsNext = 1;
      runtime.stepWall(jumpMs);
      await pass(endMs - world.nowMs);
      expect(successes[1]).toBeLessThan(endMs);
    }
  },
);

it('pulls immediately when a suspended machine wakes', async () => {
  const { runtime, start, pass, tries } = serverWith([permanent]);
  start();
  await pass(minuteMs);
  runtime.stepWall(dayMs);
  await pass(minuteMs);
  expect(tries).toHaveLength(2);
});

it.each([
  ['far from an expiry', permanent, 4 * hourMs, 8 * hourMs, false],
  ['near an expiry', lasting(1), 15 * minuteMs, 30 * minuteMs, false],
  ['with a full disk', lasting(1), 15 * minuteMs, 30 * minuteMs, true],
])(
  'retries, and has a notice until the next success: %s',
  slow,
  async (_name, feature, quietMs, raisedMs, isDiskFull) => {
    const { site, start, pass, gaps } = serverWith([feature]);
    Object.assign(site, { failsNext: Infinity, isDiskFull });
    const loop = start();
    await pass(quietMs);
    expect(loop.notices()).toEqual([]);
    await pass(raisedMs - quietMs);
    expect(loop.notices()).toMatchObject([{ code: 'LICENSE_PULL_FAILING' }]);
    expect(gaps()[0]).toBeLessThan(minuteMs);
    expect(Math.max(...gaps())).toBeLessThan(30 * minuteMs);
    site.failsNext = 0;
    await pass(30 * minuteMs);
    expect(loop.notices()).toEqual([]);
  },
);

it('keeps the notice over a restart, and ends it after a pull by hand or when pulls are turned off', async () => {
  for (const change of [{ saved: 0 }, { mode: 'manual' }]) {
    const { site, start, pass } = serverWith([permanent]);
    Object.assign(site, { failsNext: Infinity, saved: 20 });
    const loop = start();
    await pass(minuteMs);
    expect(loop.notices()).toHaveLength(1);
    Object.assign(site, change);
    await pass(10_000);
    expect(loop.notices()).toEqual([]);
  }
});
