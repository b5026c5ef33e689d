import { LedgerFixture, sessionId } from '@lic/core/internal/testing';
import { silentLogger } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, onTestFinished } from 'vitest';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { SessionTable } from '../table/session-table.ts';
import { SeatAssigner } from './seat-assigner.ts';

function queuedFixture(): LedgerFixture {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const holder = fixture.client('holder');
  const grant = holder.take('compare');
  for (const name of ['head', 'second']) fixture.client(name).checkout('compare', { waitMs: 600_000 });
  holder.checkin(grant);
  return fixture;
}

/**
 * A new term with a free seat, and a queue in which only the second session is bound. Returns when that one is served,
 * in ms since the term began.
 */
async function servedPastHead(overloadedMs: number, haltedMs = 0): Promise<number> {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const beganMs = runtime.monotonic();
  const sinceMs = (): number => runtime.monotonic() - beganMs;
  let servedMs = Number.NaN;
  const fixture = queuedFixture();
  const { ledger } = fixture;
  const second = fixture.client('second').session;
  const table = new SessionTable({ userOf: () => undefined });
  table.bind(second, { isOpen: true } as ClientLink, 1);
  const assigner = new SeatAssigner({
    runtime,
    logger: silentLogger,
    ledger,
    table,
    clock: { stampMs: () => ledger.summary().licenseTimeMs },
    ruleChanges: { areInFlight: false },
    signerGuard: { admits: () => true },
    isHalted: () => sinceMs() < haltedMs,
    isOverloaded: () => sinceMs() < overloadedMs,
    propose: async (command) => {
      servedMs = sinceMs();
      const result = fixture.run(command);
      queueMicrotask(() => assigner.applied(result.events));
      return result;
    },
  });
  assigner.bound(second);
  await world.run({ forMs: 120_000 });
  assigner.stop();
  return servedMs;
}

it('waits a second for the head of a queue in a new term', async () => {
  expect(await servedPastHead(0)).toBe(1_000);
});

it('waits up to a minute while clients are backlogged, since the head may be among them', async () => {
  expect(await servedPastHead(9_500)).toBe(10_000);
  expect(await servedPastHead(Infinity)).toBe(60_000);
});

it('assigns nothing while checkouts are halted, and continues within a second afterwards', async () => {
  expect(await servedPastHead(0, 5_500)).toBe(6_000);
});

/** An assigner past its wait for the head of the queue, whose commands commit only when a test says so. */
async function settledAssigner() {
  const world = createVirtualWorld({ seed: 1 });
  const fixture = queuedFixture();
  const { ledger } = fixture;
  const table = new SessionTable({ userOf: () => undefined });
  const conditions = { isHalted: false, areInFlight: false, isFailing: false };
  const commits: (() => void)[] = [];
  const assigner = new SeatAssigner({
    runtime: world.runtime('server'),
    logger: silentLogger,
    ledger,
    table,
    clock: { stampMs: () => ledger.summary().licenseTimeMs },
    ruleChanges: conditions,
    signerGuard: { admits: () => true },
    isHalted: () => conditions.isHalted,
    isOverloaded: () => false,
    propose: async (command) => {
      if (conditions.isFailing) throw new Error('no quorum');
      await new Promise<void>((resolve) => commits.push(resolve));
      const result = fixture.run(command);
      assigner.applied(result.events);
      return result;
    },
  });
  const wasDelayedAtFirst = assigner.isDelayed;
  const pass = (forMs = 1) => world.run({ forMs });
  await pass(1_000);
  const bind = (name: string, epoch = 1): ClientLink => {
    const link = { isOpen: true } as ClientLink;
    table.bind(sessionId(name), link, epoch);
    assigner.bound(sessionId(name));
    return link;
  };
  const commit = () => {
    for (const resolve of commits.splice(0)) resolve();
    return pass();
  };
  const holders = () => [...ledger.grants()].map(({ user }) => user);
  return { fixture, assigner, conditions, commits, wasDelayedAtFirst, pass, bind, commit, holders };
}

it('says that seats are delayed only while it waits for more than a commit', async () => {
  const { assigner, conditions, wasDelayedAtFirst, pass, bind } = await settledAssigner();
  expect([wasDelayedAtFirst, assigner.isDelayed]).toEqual([true, false]);
  for (const condition of ['isHalted', 'areInFlight'] as const) {
    conditions[condition] = true;
    expect(assigner.isDelayed).toBe(true);
    conditions[condition] = false;
  }
  await assigner.whileResuming(sessionId('other'), async () => expect(assigner.isDelayed).toBe(true));
  expect(assigner.isDelayed).toBe(false);
  conditions.isFailing = true;
  bind('head');
  await pass();
  expect(assigner.isDelayed).toBe(true);
  conditions.isFailing = false;
  await pass(100);
  expect(assigner.isDelayed).toBe(false);
});

it('keeps the seat until the last of several resumes is over, and then passes a session that is not bound', async () => {
  const { assigner, commits, bind, commit, holders } = await settledAssigner();
  const resume = () => {
    let end = (): void => {};
    const resumed = assigner.whileResuming(sessionId('head'), () => new Promise((resolve) => (end = resolve)));
    return () => {
      end();
      return resumed;
    };
  };
  const [endFirst, endSecond] = [resume(), resume()];
  bind('second');
  await endFirst();
  expect(commits).toEqual([]);
  await endSecond();
  await commit();
  expect(holders()).toEqual(['user-second']);
});

it('assigns again after the ledger has rejected an assignment for an earlier connection', async () => {
  const { fixture, assigner, bind, commit, holders } = await settledAssigner();
  const link = bind('head');
  expect(assigner.linkBeingServed(sessionId('head'))).toBe(link);
  fixture.client('head').resume('again', 1, 1);
  bind('head', 2);
  await commit();
  expect(holders()).toEqual([]);
  await commit();
  expect([holders(), assigner.linkBeingServed(sessionId('head'))]).toEqual([['user-head'], undefined]);
});

it('gives the seat to the next entry as soon as the one that is being assigned leaves', async () => {
  const { fixture, assigner, commits, bind } = await settledAssigner();
  bind('head');
  bind('second');
  assigner.applied(fixture.run({ kind: 'reclaim', session: sessionId('head'), silentMs: 3_600_000 }).events);
  expect(commits).toHaveLength(2);
});

it('counts a seat once when its assignment is applied, before the proposal has resolved', async () => {
  const { fixture, assigner, commits, bind } = await settledAssigner();
  bind('head');
  bind('second');
  const [entry] = fixture.ledger.queueOf(sessionId('head'));
  assigner.applied(fixture.run({ kind: 'assign', entry: entry!.id, epoch: 1 }).events);
  const [grant] = fixture.ledger.grants();
  fixture.run({ kind: 'revoke', grants: [grant!.id], reason: '' });
  assigner.applied(fixture.run({ kind: 'settle', grants: [grant!.id] }).events);
  expect(commits).toHaveLength(2);
});

it('lets nobody pass an abandoned queue until the last checkout that may join it is answered', async () => {
  const { assigner } = await settledAssigner();
  const answers: (() => void)[] = [];
  const enter = () => assigner.whileEntering('compare', () => new Promise<void>((resolve) => answers.push(resolve)));
  for (const answered of [enter(), enter()]) {
    expect(assigner.mayPass('compare')).toBe(false);
    answers.shift()!();
    await answered;
  }
  expect(assigner.mayPass('compare')).toBe(true);
});

it('delays seats from a second before a pool expires', async () => {
  const { fixture, assigner } = await settledAssigner();
  fixture.install([{ name: 'compare', count: 1, expiresAt: new Date(fixture.atMs + 2_000).toISOString() }]);
  expect(assigner.isDelayed).toBe(false);
  fixture.pass(1_000);
  expect(assigner.isDelayed).toBe(true);
});

it('counts assignments that are in flight or await their retry against its limit', async () => {
  const real = limits.messages.assignmentsInFlightMax;
  onTestFinished(() => void Object.assign(limits.messages, { assignmentsInFlightMax: real }));
  Object.assign(limits.messages, { assignmentsInFlightMax: 1 });
  const { fixture, conditions, commits, pass, bind, commit } = await settledAssigner();
  fixture.install([{ name: 'compare', count: 2 }]);
  conditions.isFailing = true;
  bind('head');
  await pass();
  conditions.isFailing = false;
  bind('second');
  expect(commits).toHaveLength(0);
  await pass(100);
  bind('second');
  expect(commits).toHaveLength(1);
  await commit();
  expect(commits).toHaveLength(1);
});
