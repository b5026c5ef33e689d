import { administrationAgent } from '@lic/protocol/internal';
import { describe, expect, it } from 'vitest';
import { hostingLimits } from './hosting-limits.ts';
import { accessIdOf, HostingWorld, helloOf, labelOf } from './testing/hosting-world.ts';

const { restMs } = hostingLimits;
const hello = JSON.stringify(helloOf(accessIdOf(1)));

describe('waking and sleeping', () => {
  it('wakes one server for clients that come together, and forgets the customer once it is idle', async () => {
    const world = await HostingWorld.start();
    const callers = [await world.dial(hello), await world.dial(hello)];
    await world.pass(100);
    expect(callers.map(({ outcome }) => outcome)).toEqual(['served', 'served']);
    world.server.sessions = 1;
    for (const { connection } of callers) connection.close();
    await world.pass(3 * restMs);
    expect([world.starts, world.server.isStopped]).toEqual([1, false]);

    world.server.sessions = 0;
    world.server.options.onIdle();
    await world.pass(2 * restMs);
    expect([world.server.isStopped, world.hosting.customersInMemory]).toEqual([true, 0]);
    await world.pass(3_600_000);
    expect(world.pulls).toHaveLength(1);
  });

  it.each([-1, 0, 50, 100, 101])('serves a client that comes %i ms after its server begins to stop', async (ms) => {
    const world = await HostingWorld.start();
    (await world.connect(1)).connection.close();
    await world.pass(restMs + ms);
    const caller = await world.connect(1);
    await world.pass(3 * restMs);
    expect(caller).toMatchObject({ outcome: 'served', isClosed: false });
    expect(world.hosting.customersInMemory).toBe(1);
  });

  it('keeps a customer whose client comes during the stop, also if no pull is allowed', { tags: 'slow' }, async () => {
    const world = await HostingWorld.start();
    (await world.connect(1)).connection.close();
    await world.pass(restMs + 50);
    for (let count = 0; count < hostingLimits.pullRates.routine.burst; count++)
      await world.dial(JSON.stringify(helloOf(accessIdOf(2 + count, 2))));
    expect((await world.connect(1)).outcome).toBe('served');
  });

  it('lets a server sleep while the machines of a replaced key keep trying', async () => {
    const world = await HostingWorld.start();
    await world.connect(1);
    world.change(1, { accessIds: [accessIdOf(1, 2)] });
    for (let count = 0; count < 15; count++) {
      await world.pass(3_000);
      await world.connect(1, 3);
    }
    expect([world.server.isStopped, world.starts]).toEqual([true, 1]);
  });

  it('stops a server that is still starting when the process stops', async () => {
    const world = await HostingWorld.start();
    const caller = await world.dial(hello);
    await world.pass(2);
    await world.finish(world.hosting.stop());
    expect([world.server.isStopped, caller.outcome]).toEqual([true, 'NOT_READY']);
    expect(await world.hosting.health()).toEqual({ ok: false, problems: ['stopping'] });
  });
});

describe('customers are apart', () => {
  it('limits the connections of one, and keeps room for its administrators', async () => {
    const world = await HostingWorld.start();
    await world.connect(1);
    world.server.isFull = true;
    expect((await world.connect(1)).outcome).toBe('TOO_MANY_CONNECTIONS');
    const command = await world.dial(JSON.stringify({ ...helloOf(accessIdOf(1)), agent: administrationAgent }));
    await world.pass(100);
    expect(command.outcome).toBe('served');
    expect((await world.connect(2)).outcome).toBe('served');
  });

  it('wakes a customer once, however often it comes and goes', async () => {
    const world = await HostingWorld.start();
    for (let count = 0; count < 20; count++) {
      (await world.connect(1)).connection.close();
      await world.pass(400);
    }
    expect(world.starts).toBe(1);
  });

  it('forgets a customer whose server fails while it stops', async () => {
    const world = await HostingWorld.start();
    const caller = await world.connect(1);
    world.server.stop = () => Promise.reject(new Error('The disk has failed.'));
    caller.connection.close();
    await world.pass(3 * restMs);
    expect(world.hosting.customersInMemory).toBe(0);
    expect(await world.finish(world.hosting.metrics())).toContain('lic_hosting_failures_total{kind="server"} 1\n');
  });

  it('stops only the customer whose server fails, and tries it again after a pause', async () => {
    const world = await HostingWorld.start();
    const other = await world.connect(2);
    const caller = await world.connect(1);
    world.damaged.add(1);
    world.server.options.onFailed(new Error('The log is damaged.'));
    await world.pass(restMs + 500);
    for (let count = 0; count < 5; count++) expect((await world.connect(1)).outcome).toBe('NOT_READY');
    expect([caller.isClosed, other.isClosed, world.starts]).toEqual([true, false, 3]);

    const metrics = await world.finish(world.hosting.metrics());
    expect(metrics).toContain('lic_hosting_failures_total{kind="server"} 2\n');
    expect(metrics).toContain('lic_hosting_awake_customers 1\n');
    expect(metrics).not.toContain(labelOf(1));
    expect(await world.hosting.health()).toEqual({ ok: true, problems: [] });

    world.damaged.clear();
    await world.pass(restMs);
    expect((await world.connect(1)).outcome).toBe('served');
  });
});

it('fails its health check while the storage hangs', async () => {
  const world = await HostingWorld.start();
  const { storage } = world;
  world.storage = {
    ...storage,
    write: (name, bytes) => (name === 'probe' ? new Promise(() => {}) : storage.write(name, bytes)),
  };
  await world.restart();
  expect(await world.finish(world.hosting.health())).toEqual({ ok: false, problems: ['storage'] });
});
