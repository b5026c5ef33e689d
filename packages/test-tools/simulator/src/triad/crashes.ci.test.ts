import { createClient } from '@lic/client';
import { grantPageSchema } from '@lic/protocol/internal/api';
import { describe, expect, it } from 'vitest';
import { vendor } from '../cluster/cluster-license.ts';
import { base64url } from '../cluster/scripted-link.ts';
import type { ScriptedSession } from '../cluster/scripted-session.ts';
import { compare, Desk, machine, questionsTo } from './crashes.test.fixture.ts';

const holdMs = 61_600;
const granted = { t: 'granted' };
const denied = { t: 'denied' };

describe('a restarted product', () => {
  it('has its seat in the first checkout of a real client, and nothing reveals the machine', async () => {
    const desk = await Desk.start();
    const { cluster, leader } = desk;
    await desk.crashed(7);
    const client = createClient({
      servers: cluster.servers.map(({ address }) => address),
      transports: [cluster.network.transport('desk')],
      vendorKey: vendor.publicKey,
      identity: { user: 'user of desk', host: 'desk' },
      runtime: {
        ...cluster.world.runtime('desk'),
        processes: { self: () => ({ machine, id: 8 }), hasEnded: (id) => id === 7 },
      },
    });
    await cluster.during(client.checkout('compare'));
    await cluster.run(1_000);
    const usage = JSON.stringify(await (await cluster.link(leader)).admin(leader.adminToken, { verb: 'usage' }));
    expect(usage).toContain('reclaimed');
    expect(usage).not.toContain('NO_SEATS');
    const logs = cluster.servers.map(({ logger }) => logger.lines);
    expect(JSON.stringify([usage, logs, await cluster.status(leader)])).not.toContain(machine);
  });

  it('has it through a relay', async () => {
    const desk = await Desk.start();
    await desk.crashed(7, ['compare'], { through: desk.cluster.server(2) });
    expect(await desk.ask(await desk.program(8, { through: desk.cluster.server(3) }))).toMatchObject(granted);
  });

  it('has it instead of a place in the queue, also while leases are extended', async () => {
    const desk = await Desk.start([compare()], { returnMsOfClient: 40_000 });
    const first = await desk.program(7);
    await first.hold();
    await desk.cluster.until('an extension', () => desk.leader.server.inspect().ledger.leaseExtensionMs() > 0);
    await desk.cut(first);
    const next = await desk.program(8);
    expect(await desk.ask(next, next.checkoutMessage({ waitMs: 5_000 }))).toMatchObject(granted);
  });

  it('has the seats of several features', async () => {
    const desk = await Desk.start([compare({ count: 5 }), compare({ name: 'mesh', lingerSeconds: 600 })]);
    await desk.crashed(7, ['mesh']);
    const next = await desk.program(8);
    expect(await desk.ask(next, { ...next.checkoutMessage(), more: [{ feature: 'mesh', count: 1 }] })).toMatchObject(
      granted,
    );
  });

  it('can borrow the seat, although a checkout would get overdraft, and the borrow stays after another crash', async () => {
    const desk = await Desk.start([
      compare({ count: 1, overdraft: 1, borrow: { longestSeconds: 86_400, countMax: 1 } }),
    ]);
    await desk.crashed(7);
    const next = await desk.program(8);
    const borrow = base64url(next.link.runtime.random(16));
    const { t: _t, ...request } = next.checkoutMessage();
    expect(await desk.ask(next, { ...request, t: 'borrow', borrow, ends: { inMs: 3_600_000 } })).toMatchObject({
      t: 'borrowed',
    });
    await desk.cut(next);
    const third = await desk.program(9);
    expect(await desk.ask(third, third.checkoutMessage({ count: 2 }))).toMatchObject(denied);
    expect(questionsTo(third)).toEqual([]);
  });

  it('has its named seat', async () => {
    const desk = await Desk.start([compare({ count: 2, sharersMax: 1, named: { changesMax: 1, per: 'month' } })]);
    await desk.crashed(7);
    const next = await desk.program(8);
    expect(await desk.ask(next)).toMatchObject(granted);
    expect(questionsTo(next)).toEqual([[7]]);
  });

  it("is not stopped by the policy's limit, which counts a grant or a queue entry of its predecessor", async () => {
    const desk = await Desk.start([compare({ count: 2 })]);
    await desk.setPolicy('policy: 1\nfeatures:\n  compare:\n    max:\n      - { user: "user of desk", count: 1 }\n');
    await desk.crashed(7);
    const second = await desk.program(8);
    const answer = await desk.ask(second);
    expect(answer).toMatchObject(granted);

    await second.goodbye();
    await (await desk.program(1, { host: 'other' })).hold({ count: 2 });
    const waiting = await desk.program(9);
    expect(await waiting.checkout({ waitMs: 50_000 })).toMatchObject({ t: 'queued' });
    await desk.cut(waiting);
    const last = await desk.program(10);
    expect(await desk.ask(last, last.checkoutMessage({ waitMs: 50_000 }))).toMatchObject({
      t: 'queued',
      place: { position: 1 },
    });
  });

  it('does not pass the queue', async () => {
    const desk = await Desk.start();
    await desk.crashed(7);
    const waiting = await desk.program(1, { host: 'other' });
    await waiting.checkout({ waitMs: 50_000 });
    expect(await desk.ask(await desk.program(8))).toMatchObject(denied);
    expect(await waiting.link.next('granted', { from: 0 })).toMatchObject(granted);
  });

  it('has its seat if a request in flight takes the last free one', async () => {
    const desk = await Desk.start([compare({ count: 2 })], { latency: { minMs: 2, maxMs: 2 } });
    await desk.crashed(7);
    const other = await desk.program(1, { host: 'other' });
    const next = await desk.program(8);
    other.link.send(other.checkoutMessage());
    await desk.cluster.run(1);
    expect(await desk.ask(next)).toMatchObject(granted);
    expect(desk.featuresOf(other)).toEqual(['compare']);
  });
});

describe('the leader asks nothing', () => {
  it('about other users, machines, versions and connected processes', async () => {
    const desk = await Desk.start([compare({ count: 5 }), compare({ version: '11.0' })]);
    const older = await desk.program(2);
    await older.hold({ version: '11.0' });
    await desk.cut(older);
    await desk.crashed(3, ['compare'], { host: 'other' });
    await desk.crashed(4, ['compare'], { machine: 'N'.repeat(43) });
    await desk.crashed(undefined);
    await (await desk.program(5)).hold();
    const next = await desk.program(8);
    expect(await desk.ask(next, next.checkoutMessage({ version: '12.0' }))).toMatchObject(granted);
    expect(await desk.ask(next, next.checkoutMessage({ version: '12.0' }))).toMatchObject(denied);
    expect(questionsTo(next)).toEqual([]);
  });

  it.each([
    ['a lease above five minutes', { leaseSeconds: 301 }],
    ['a feature that says reclaim: "lease"', { reclaim: 'lease' as const }],
  ])('about %s', async (_, terms) => {
    const desk = await Desk.start([compare(terms)]);
    await desk.crashed(7);
    const next = await desk.program(8);
    expect(await desk.ask(next)).toMatchObject(denied);
    expect(questionsTo(next)).toEqual([]);
  });

  it('about a program that has restarted by exec, and so has kept its process id', async () => {
    const desk = await Desk.start();
    await desk.crashed(7);
    const next = await desk.program(7);
    expect(await desk.ask(next)).toMatchObject(denied);
    expect(questionsTo(next)).toEqual([]);
  });

  it('about a booking', async () => {
    const desk = await Desk.start();
    const maker = await desk.program(7);
    expect(await desk.ask(maker, { ...maker.checkoutMessage(), book: { key: 'K'.repeat(22) } })).toMatchObject(granted);
    await desk.cut(maker);
    const next = await desk.program(8);
    expect(await desk.ask(next)).toMatchObject(denied);
    expect(questionsTo(next)).toEqual([]);
  });

  it('about a process whose session another process has resumed', async () => {
    const desk = await Desk.start();
    const first = await desk.crashed(7);
    await first.resume(await desk.link(undefined));
    await desk.cut(first);
    const next = await desk.program(8);
    expect(await desk.ask(next)).toMatchObject(denied);
    await first.resume(await desk.link(9));
    await desk.cut(first);
    await desk.ask(next);
    expect(questionsTo(next)).toEqual([[9]]);
  });
});

describe('a session with mixed grants', () => {
  const features = [
    compare({ leaseSeconds: 300 }),
    compare({ name: 'long', leaseSeconds: 301 }),
    compare({ name: 'strict', reclaim: 'lease' }),
  ];

  it('keeps its long lease', async () => {
    const desk = await Desk.start(features);
    const first = await desk.crashed(7, ['compare', 'long']);
    expect(await desk.ask(await desk.program(8))).toMatchObject(granted);
    expect(desk.featuresOf(first)).toEqual(['long']);
  });

  it('keeps all that a reclaim would end together with a protected grant', async () => {
    const desk = await Desk.start(features);
    const first = await desk.crashed(7, ['compare', 'strict']);
    expect(await desk.ask(await desk.program(8))).toMatchObject(denied);
    expect(desk.featuresOf(first)).toEqual(['compare', 'strict']);
  });
});

describe('a restart that finds a free seat', () => {
  it('is asked before its grant, does not wait, and frees the old seat for a colleague', async () => {
    const desk = await Desk.start([compare({ count: 2 })]);
    await desk.crashed(7);
    const next = await desk.program(8);
    const fromMs = desk.cluster.world.nowMs;
    await next.hold();
    expect(desk.cluster.world.nowMs - fromMs).toBeLessThan(1_000);
    expect(next.link.received.slice(-2)).toMatchObject([{ t: 'checkProcesses' }, granted]);
    const { number } = await next.link.next('checkProcesses', { from: 0 });
    next.link.send({ t: 'processesEnded', number, ids: [7] });
    expect(await (await desk.program(1, { host: 'other' })).checkout()).toMatchObject(granted);
  });

  it('is asked once about each predecessor, and again when it needs the seat', async () => {
    const desk = await Desk.start([compare({ count: 5 })]);
    await desk.crashed(6);
    const next = await desk.program(8);
    await next.hold();
    await next.hold();
    await desk.crashed(7);
    await next.hold();
    expect(await desk.ask(next)).toMatchObject(granted);
    expect(questionsTo(next)).toEqual([[6], [7], [6, 7]]);
  });
});

describe('the budget', () => {
  /** Programs that each take a seat and crash. None of them answers a question. */
  async function crashAll(desk: Desk, count: number): Promise<() => number[]> {
    const programs: ScriptedSession[] = [];
    for (let id = 1; id <= count; id++) programs.push(await desk.crashed(id));
    return () => programs.flatMap((program, at) => (desk.featuresOf(program).length > 0 ? [at + 1] : []));
  }

  it('is four simultaneous sessions of a small pool, for each pool', async () => {
    const desk = await Desk.start([compare(), compare({ name: 'mesh' })]);
    await desk.crashed(1, ['mesh']);
    await desk.crashed(2);
    for (const id of [3, 4, 5, 6]) {
      const restarted = await desk.program(id);
      expect(await desk.ask(restarted)).toMatchObject(granted);
      await desk.cut(restarted);
    }
    const last = await desk.program(9);
    expect(await desk.ask(last)).toMatchObject(denied);
    expect(await desk.ask(last, last.checkoutMessage({ feature: 'mesh' }))).toMatchObject(granted);
  });

  it.each([
    ['has found a free seat', 6],
    ['has needed only one seat', 5],
  ])('goes to the last crashes, and keeps its last spare if the restart %s', async (_, count) => {
    const desk = await Desk.start([compare({ count })]);
    const holders = await crashAll(desk, 5);
    const next = await desk.program(8);
    expect(await desk.ask(next)).toMatchObject(granted);
    await desk.cluster.run(100);
    expect(holders()).toEqual([1, 2]);
    expect(await desk.ask(next, next.checkoutMessage({ count: count - 2 }))).toMatchObject(granted);
    expect(holders()).toEqual([1]);
  });

  it('is a tenth of a larger pool, and three sessions', async () => {
    const desk = await Desk.start([compare({ count: 29 })]);
    await (await desk.program(1, { host: 'other' })).hold({ count: 23 });
    const holders = await crashAll(desk, 6);
    const next = await desk.program(8);
    expect(await desk.ask(next, next.checkoutMessage({ count: 6 }))).toMatchObject(denied);
    expect(holders()).toEqual([1]);
  });
});

describe('while the leader waits for the answer', () => {
  async function asked(features = [compare()]) {
    const desk = await Desk.start(features);
    const first = await desk.crashed(7);
    const next = await desk.program(8);
    const request = next.checkoutMessage();
    next.link.send(request);
    const { number } = await next.link.next('checkProcesses');
    const answer = { t: 'processesEnded' as const, number, ids: [7] };
    return { desk, first, next, request, answer };
  }

  it('it believes no other connection, number or id, and gives up after two seconds', async () => {
    const { desk, first, next, request, answer } = await asked();
    (await desk.link(8)).send(answer);
    next.link.send({ ...answer, number: answer.number + 1 });
    await desk.cluster.run(1_900);
    expect(next.link.received.at(-1)?.t).toBe('checkProcesses');
    await desk.cluster.run(200);
    expect(next.noting(await next.link.answer(request.id))).toMatchObject(denied);

    const again = next.checkoutMessage();
    next.link.send(again);
    const { number } = await next.link.next('checkProcesses');
    next.link.send(answer);
    next.link.send({ ...answer, number, ids: [6] });
    expect(await next.link.answer(again.id)).toMatchObject(denied);
    expect(desk.featuresOf(first)).toEqual(['compare']);
  });

  it('a repeat on another connection does not wait for the connection that has ended', async () => {
    const { desk, next, request } = await asked();
    await desk.cut(next);
    next.link = await desk.link(8);
    const fromMs = desk.cluster.world.nowMs;
    expect(await desk.ask(next, { ...request, attempt: 2 })).toMatchObject(granted);
    expect(desk.cluster.world.nowMs - fromMs).toBeLessThan(1_000);
  });

  it.each(['is in flight', 'is done', 'has lost its connection again'])(
    'a resume that %s keeps the seat',
    async (state) => {
      const { desk, first, next, request, answer } = await asked();
      first.link = await desk.link(9);
      first.link.send(first.resumeMessage());
      await desk.cluster.run(state === 'is in flight' ? 2 : 50);
      if (state === 'has lost its connection again') await desk.cut(first);
      next.link.send(answer);
      expect(await next.link.answer(request.id)).toMatchObject(denied);
      expect(desk.featuresOf(first)).toEqual(['compare']);
    },
  );

  it('a resume and a second cut outdate the answer, even under the same process id', async () => {
    const { desk, first, next, request, answer } = await asked();
    await first.resume(await desk.link(7));
    await desk.cut(first);
    next.link.send(answer);
    expect(next.noting(await next.link.answer(request.id))).toMatchObject(denied);
    expect(desk.featuresOf(first)).toEqual(['compare']);
    expect(await desk.ask(next)).toMatchObject(granted);
  });

  it("a session's later requests wait in order, and the answer passes those beyond the connection's limit", async () => {
    const desk = await Desk.start([compare(), compare({ name: 'mesh', count: 500 })]);
    await desk.crashed(7);
    const next = await desk.program(8);
    await next.hold({ feature: 'mesh' });
    const requests = [
      next.checkoutMessage(),
      ...Array.from({ length: 200 }, () => next.checkoutMessage({ feature: 'mesh' })),
    ];
    for (const request of requests) next.link.send({ ...request, awaited: 2 });
    const { number } = await next.link.next('checkProcesses');
    next.link.send({ t: 'processesEnded', number, ids: [7] });
    for (const { id } of requests) expect(await next.link.answer(id)).toMatchObject(granted);
  });
});

describe('a denial', () => {
  const earlier = /An earlier program run by this user on this host holds a seat.* free in about (\d+) s/;

  it('says when the seat of an earlier program is free, and that time is right', async () => {
    const desk = await Desk.start();
    await desk.crashed(undefined);
    await desk.cluster.run(10_000);
    const next = await desk.program(undefined);
    const answer = await next.checkout();
    const message = answer.t === 'denied' ? answer.denial.message : '';
    expect(message).toBe(
      '1 of 1 seats of "compare" are in use. An earlier program run by this user on this host holds a seat, but has stopped responding. The seat will be free in about 52 s, unless that program reconnects.',
    );
    const stranger = await (await desk.program(1, { host: 'other' })).checkout();
    expect(JSON.stringify(stranger)).not.toMatch(/earlier|desk/);
    await desk.cluster.run(51_000);
    expect(await next.checkout()).toMatchObject(denied);
    await desk.cluster.run(1_000);
    expect(await next.checkout()).toMatchObject(granted);
  });

  it("says so after a change of leader, at the policy's limit, and when a wait is over", async () => {
    const desk = await Desk.start([compare({ count: 2 })]);
    await desk.setPolicy('policy: 1\nfeatures:\n  compare:\n    max:\n      - { user: "user of desk", count: 2 }\n');
    await desk.crashed(7);
    await desk.crashed(1, ['compare'], { host: 'other' });
    desk.leader.kill();
    const next = await desk.program(8, { through: await desk.cluster.leader() });
    const atLimit = await desk.ask(next, next.checkoutMessage({ count: 2 }));
    expect(atLimit).toMatchObject({ denial: { code: 'MAX_REACHED', message: expect.stringMatching(earlier) } });
    expect(JSON.stringify(atLimit)).not.toContain('Check in a seat');
    await next.checkout({ waitMs: 1_000 });
    expect((await next.link.next('denied')).denial).toMatchObject({
      code: 'WAIT_OVER',
      message: expect.stringMatching(earlier),
    });
  });

  it('does not call a program that responds an earlier one', async () => {
    const desk = await Desk.start();
    await (await desk.program(7)).hold();
    expect(JSON.stringify(await desk.ask(await desk.program(8)))).not.toMatch(earlier);
  });

  it('does not say that of a program whose first checkout is committed together with the denied one', async () => {
    const desk = await Desk.start([compare()], { latency: { minMs: 2, maxMs: 2 } });
    const first = await desk.program(7);
    const second = await desk.program(8);
    first.link.send(first.checkoutMessage({ waitMs: 5_000 }));
    const answer = await second.checkout();
    expect(answer).toMatchObject({ denial: { code: 'NO_SEATS', message: expect.not.stringMatching(earlier) } });
  });
});

it('a removal says when the seats are free, and every server lists that time', async () => {
  const desk = await Desk.start([compare({ count: 2 })]);
  const { cluster, leader } = desk;
  const crashed = await desk.crashed(undefined);
  const freeMs = cluster.world.nowMs + holdMs;
  const hung = await desk.program(1, { host: 'other' });
  const { id } = await hung.hold();
  await cluster.run(20_000);
  const admin = await cluster.link(leader);
  const removed = await admin.admin(leader.adminToken, { verb: 'remove', holder: { host: 'desk' }, reason: 'dead' });
  expect(removed).toMatchObject({ message: expect.stringContaining('within about 42 s') });
  // This client may have had a heartbeat confirmed just now.
  const revoked = await admin.admin(leader.adminToken, { verb: 'revoke', grants: [id], reason: 'enough' });
  expect(revoked).toMatchObject({ message: expect.stringContaining('within about 62 s') });

  const standby = cluster.server(2);
  const page = await (await cluster.link(standby)).admin(standby.adminToken, { verb: 'grants' });
  const { rows } = grantPageSchema.parse('result' in page ? page.result : page);
  for (const grants of [rows, (await admin.status(leader.adminToken)).grants]) {
    const secondsLeft = grants.map(({ until = '' }) => (Date.parse(until) - admin.runtime.now()) / 1_000);
    expect(secondsLeft.map(Math.ceil)).toEqual([42, 62]);
  }
  await cluster.until('a free seat', () => desk.featuresOf(crashed).length === 0);
  expect(Math.abs(cluster.world.nowMs - freeMs)).toBeLessThan(500);
});
