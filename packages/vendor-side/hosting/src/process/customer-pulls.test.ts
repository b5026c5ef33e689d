import { describe, expect, it } from 'vitest';
import { hostingLimits } from './hosting-limits.ts';
import { accessIdOf, HostingWorld, labelOf } from './testing/hosting-world.ts';

const { pullEveryMs, pullGapMs, pullRates, pullRetryMs, pullWaitMsMax } = hostingLimits;
const file = (number: number): string => `${labelOf(1)} file ${number}`;

describe('changes arrive automatically', () => {
  it('installs a purchase before a denial, but pulls at most every ten seconds', async () => {
    const world = await HostingWorld.start();
    await world.connect(1);
    world.change(1, { file: 2 });
    await world.finish(world.server.options.beforeDenial());
    expect(world.pulls).toHaveLength(1);
    await world.pass(pullGapMs);
    await world.finish(world.server.options.beforeDenial());
    expect(world.server.licenses).toEqual([file(1), file(2)]);
  });

  it('makes up for the pull of a queued checkout once, when the ten seconds have passed', async () => {
    const world = await HostingWorld.start();
    await world.connect(1);
    world.change(1, { file: 2 });
    world.server.options.onQueued?.();
    await world.pass(pullGapMs + pullWaitMsMax);
    expect(world.server.licenses).toEqual([file(1), file(2)]);
    await world.pass(2 * pullRetryMs);
    expect(world.pulls).toHaveLength(2);
  });

  it('pulls at waking, and every ten minutes at times that differ between customers', async () => {
    const world = await HostingWorld.start();
    await world.visit(1);
    world.change(1, { file: 2 });
    await world.connect(2);
    await world.connect(1);
    expect(world.server.licenses).toEqual([file(2)]);
    world.change(1, { file: 3 });
    await world.pass(pullEveryMs);
    expect(world.server.licenses).toEqual([file(2), file(3)]);
    const times = world.pulls.slice(3).map(({ atMs }) => atMs);
    expect(times).toHaveLength(2);
    expect(Math.max(...times) - Math.min(...times)).toBeGreaterThan(1_000);
  });

  it('limits the pulls of many full pools, and still starts a new customer', { tags: 'slow' }, async () => {
    const world = await HostingWorld.start();
    for (let customer = 1; customer <= pullRates.denial.burst + 20; customer++) await world.connect(customer);
    await world.pass(pullGapMs);
    world.pulls.length = 0;
    for (const { options } of world.servers) await world.finish(options.beforeDenial());
    expect(world.pulls).toHaveLength(pullRates.denial.burst);
    expect((await world.connect(999)).outcome).toBe('served');
  });

  it('starts a new customer while the machines of many ended sales keep trying', { tags: 'slow' }, async () => {
    const world = await HostingWorld.start();
    const ended = Array.from({ length: pullRates.routine.burst }, (_, index) => index + 1);
    for (const customer of ended) {
      world.change(customer, { hasEnded: true });
      await world.connect(customer);
    }
    await world.pass(pullGapMs);
    for (const customer of ended) await world.connect(customer);
    expect((await world.connect(999)).outcome).toBe('served');
  });

  it('takes neither an older revision nor an older file, also after sleep', async () => {
    const world = await HostingWorld.start();
    world.change(1, { revision: 5, file: 3, accessIds: [accessIdOf(1, 2)] });
    (await world.connect(1, 2)).connection.close();
    await world.pass(30_000);
    world.change(1, { revision: 4, file: 2, accessIds: [accessIdOf(1)] });
    expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
    await world.pass(30_000);
    world.change(1, { revision: 6 });
    await world.connect(1);
    expect(world.server.licenses).toEqual([file(3)]);
  });

  it('pulls for an unknown id, and closes the connections of the key that it replaces', async () => {
    const world = await HostingWorld.start();
    const old = await world.connect(1);
    await world.pass(pullGapMs);
    world.change(1, { accessIds: [accessIdOf(1, 2)] });
    expect((await world.connect(1, 2)).outcome).toBe('served');
    expect((await world.connect(1)).outcome).toBe('ACCESS_REFUSED');
    await world.pass(2_000);
    expect(old.isClosed).toBe(true);
  });

  it('closes the connections of an ended sale, wakes no server for it, and serves its renewal', async () => {
    const world = await HostingWorld.start();
    const caller = await world.connect(1);
    world.change(1, { hasEnded: true });
    await world.pass(pullEveryMs + 30_000);
    expect(caller.isClosed).toBe(true);
    expect([(await world.connect(1)).outcome, world.starts]).toEqual(['ACCESS_REFUSED', 1]);
    world.change(1, { hasEnded: false });
    await world.pass(pullGapMs);
    expect((await world.connect(1)).outcome).toBe('served');
  });
});

describe('without the office', () => {
  it.each(['down', 'silent'] as const)('a checkout waits at most a second in all while it is %s', async (office) => {
    const world = await HostingWorld.start();
    await world.visit(1);
    await world.restart();
    world.office = office;
    const beganMs = world.world.nowMs;
    expect((await world.connect(1)).outcome).toBe('served');
    await world.finish(world.server.options.beforeDenial());
    expect(world.world.nowMs - beganMs).toBeLessThan(pullWaitMsMax + 50);
    expect((await world.connect(2)).outcome).toBe('NOT_READY');
    expect(await world.finish(world.hosting.health())).toEqual({ ok: true, problems: ['office'] });

    world.office = 'up';
    world.change(1, { file: 2 });
    await world.pass(pullRetryMs);
    expect(world.server.licenses).toEqual([file(1), file(2)]);
  });
});

describe('the first start', () => {
  it('survives a lost answer and a restart, and happens only once', async () => {
    const world = await HostingWorld.start();
    world.office = 'forgetful';
    expect((await world.connect(1)).outcome).toBe('NOT_READY');
    await world.restart();
    world.office = 'up';
    await world.visit(1);
    // An echo server writes no log, so its next start is like one after a loss.
    await world.visit(1);
    expect(world.servers.map(({ options }) => options.isFirstStart)).toEqual([true, false]);
  });

  it('is not granted to a copy of the storage that has the claim', async () => {
    const world = await HostingWorld.start();
    world.damaged.add(1);
    await world.visit(1);
    world.damaged.clear();
    world.storage = { ...world.storage, lossNoticedAtMs: world.runtime.now() };
    await world.restart();
    await world.connect(1);
    expect(world.server.options.isFirstStart).toBe(false);
  });
});
