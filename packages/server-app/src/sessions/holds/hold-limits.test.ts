import type { LedgerResult } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { LedgerFixture } from '@lic/core/internal/testing';
import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { Unstamped } from '../../cluster/replica/propose.ts';
import { ActiveClock } from './active-clock.ts';
import { EndingAges } from './ending-ages.ts';
import { HoldTimers, type HoldTimersParts } from './hold-timers.ts';

/** A new leader with silent sessions of one seat each. Its commands are in flight until `commit` is called. */
function leaderOf(sessions: number, views: Partial<HoldTimersParts['ledger']> = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const fixture = new LedgerFixture([
    { name: 'cad', count: 'uncounted' },
    { name: 'viewer', count: 'uncounted', leaseSeconds: 10 },
  ]);
  const clients = Array.from({ length: sessions }, (_, at) => fixture.client(`c${at}`));
  const grants = clients.map((client) => client.take('cad'));
  const inFlight: { readonly command: Unstamped; readonly resolve: (result: LedgerResult) => void }[] = [];
  const activeClock = new ActiveClock(runtime, 1_000);
  activeClock.start();
  const wakeUpsMs: number[] = [];
  const holds = new HoldTimers({
    runtime: {
      ...runtime,
      setTimer: (delayMs, callback) =>
        runtime.setTimer(delayMs, () => {
          wakeUpsMs.push(runtime.monotonic());
          callback();
        }),
    },
    logger: silentLogger,
    ledger: { ...fixture.ledger, ...views },
    activeClock,
    endingAges: new EndingAges(activeClock),
    onReclaiming() {},
    propose: (command) => new Promise((resolve) => inFlight.push({ command, resolve })),
  });
  return {
    runtime,
    fixture,
    clients,
    grants,
    holds,
    wakeUpsMs,
    holdMs: fixture.ledger.longestHoldMs(),
    commands: () => inFlight.map(({ command }) => command),
    commit: () => inFlight.splice(0).map(({ command, resolve }) => resolve(fixture.run(command))),
    pass: (forMs: number) => world.run({ forMs }),
  };
}

it('reclaims many sessions in batches, so that requests do not wait behind them', async () => {
  const { fixture, holdMs, commit, pass } = leaderOf(70);
  await pass(holdMs + 5_000);
  const batches = [];
  for (let batch = 0; batch < 4; batch++) {
    batches.push(commit().length);
    await pass(200);
  }
  expect(batches).toEqual([32, 32, 6, 0]);
  expect(fixture.ledger.summary().sessions).toBe(0);
});

it('reclaims the silent sessions from before its term together', async () => {
  const { holdMs } = leaderOf(0);
  const { commands, pass } = leaderOf(5, { shortestHoldMs: () => holdMs });
  await pass(holdMs);
  expect(commands()).toHaveLength(5);
});

it('settles an ending grant while no further reclaim may begin', async () => {
  const { fixture, grants, holds, holdMs, commands, pass } = leaderOf(40);
  await pass(holdMs);
  fixture.run({ kind: 'revoke', grants, reason: '' });
  for (const grant of grants) holds.watchEnding(grant, 1_000);
  await pass(1_000);
  expect(commands().filter(({ kind }) => kind !== 'reclaim')).toMatchObject([{ kind: 'settle' }]);
});

it('splits the settlement of more grants than a command may have', async () => {
  const { fixture, grants } = leaderOf(1);
  fixture.run({ kind: 'revoke', grants, reason: '' });
  const [ending] = fixture.ledger.endingGrants();
  const { holds, commands, pass } = leaderOf(0, { grant: () => ending });
  for (let at = 0; at <= ledgerLimits.grantsPerCommandMax; at++) holds.watchEnding(`g${at}`, 1_000);
  await pass(2_000);
  expect(commands().map((command) => command.kind === 'settle' && command.grants.length)).toEqual([
    ledgerLimits.grantsPerCommandMax,
    1,
  ]);
});

it('does not count a stall of the leader as silence', async () => {
  const { runtime, holdMs, commands, pass } = leaderOf(1);
  runtime.pause();
  await pass(2 * holdMs);
  runtime.resume();
  await pass(holdMs - 1);
  expect(commands()).toEqual([]);
  await pass(200);
  expect(commands()).toMatchObject([{ kind: 'reclaim' }]);
});

it('reclaims a session early only once at a time, only if it exists, and only during the term', async () => {
  const { clients, holds, holdMs, commands, pass } = leaderOf(2);
  const [first = '', second = ''] = clients.map(({ session }) => session);
  for (const session of [first, first, 'unknown']) holds.reclaimEarly(session, holdMs);
  expect(commands()).toMatchObject([{ session: first }]);
  await pass(holdMs + 1_000);
  expect(commands()).toMatchObject([{ session: first }, { session: second }]);

  const ended = leaderOf(1);
  ended.holds.stop();
  ended.holds.reclaimEarly(first, holdMs);
  expect(ended.commands()).toEqual([]);
});

it('begins no second reclaim of a session that gets a shorter hold during the first', async () => {
  const { clients, holds, holdMs, commands, pass } = leaderOf(1);
  await pass(holdMs);
  for (const client of clients) {
    client.take('viewer');
    holds.changed(client.session);
  }
  await pass(holdMs);
  expect(commands()).toHaveLength(1);
});

it('reclaims in time although new sessions keep beginning', async () => {
  const { fixture, holds, holdMs, commands, pass } = leaderOf(1);
  await pass(holdMs - 500);
  for (let at = 0; at < 6; at++) {
    const client = fixture.client(`new${at}`);
    client.take('cad');
    holds.began(client.session);
    await pass(100);
  }
  expect(commands()).toMatchObject([{ kind: 'reclaim' }]);
});

it('wakes up only when a hold may have passed, since a host runs thousands of servers', async () => {
  const { fixture, clients, holds, holdMs, wakeUpsMs, commit, pass } = leaderOf(1);
  await pass(20_000);
  for (const { session } of clients) {
    holds.received(session);
    holds.changed(session);
  }
  await pass(holdMs);
  commit();
  await pass(10 * holdMs);
  const dueTimesMs = [fixture.ledger.shortestHoldMs(), holdMs, 20_000 + holdMs];
  expect(wakeUpsMs.filter((atMs) => !dueTimesMs.some((dueMs) => atMs >= dueMs && atMs <= dueMs + 200))).toEqual([]);
});

it('does not wake up while it may begin no further reclaim', async () => {
  const { holdMs, wakeUpsMs, pass } = leaderOf(40);
  await pass(2 * holdMs);
  expect(wakeUpsMs.at(-1)).toBe(holdMs);
});
