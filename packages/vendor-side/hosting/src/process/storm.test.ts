import { expect, it } from 'vitest';
import { hostingLimits } from './hosting-limits.ts';
import { accessIdOf, HostingWorld, helloOf } from './testing/hosting-world.ts';

const { inFlightMax, countedMsMax } = hostingLimits.wakeUps;
const { measureEveryMs, overloadLastsMs } = hostingLimits.load;

/** Two holders of each of these customers connect, as after the death of another process. */
async function storm(world: HostingWorld, customers: number) {
  const callers = [];
  for (let customer = 101; customer <= 100 + customers; customer++) {
    const hello = JSON.stringify({ ...helloOf(accessIdOf(customer)), licenseHash: 'known' });
    callers.push(await world.dial(hello), await world.dial(hello));
  }
  return callers;
}

/** A process with one customer who is awake, and the load as that customer's server sees it. */
async function withBystander() {
  const world = await HostingWorld.start();
  await world.connect(1);
  const { load } = world.server.options;
  if (load === undefined) throw new Error('The process has told the server no load.');
  return { world, load };
}

it('wakes the customers of a storm a few at a time, and serves other clients in between', {
  tags: 'slow',
}, async () => {
  const { world, load } = await withBystander();
  world.startMs = 200;
  const callers = await storm(world, 6 * inFlightMax);
  await world.pass(100);
  expect(world.starts).toBe(1 + inFlightMax);

  expect((await world.connect(1)).outcome).toBe('served');
  expect((await world.connect(2)).outcome).toBe('served');
  await world.pass(measureEveryMs);
  expect(callers.filter(({ outcome }) => outcome === 'waiting').length).toBeGreaterThan(callers.length / 4);
  expect(load.isOverloaded).toBe(true);

  await world.pass(2 * overloadLastsMs);
  expect(new Set(callers.map(({ outcome }) => outcome))).toEqual(new Set(['served']));
  expect(load.isOverloaded).toBe(false);
});

it('lets no slow wake-ups hold up the others', { tags: 'slow' }, async () => {
  const world = await HostingWorld.start();
  world.startMs = 30_000;
  await storm(world, 3 * inFlightMax);
  await world.pass(3 * countedMsMax);
  expect(world.starts).toBe(3 * inFlightMax);
});

it('refuses the clients that wait for a wake-up when the process stops', { tags: 'slow' }, async () => {
  const world = await HostingWorld.start();
  world.startMs = 200;
  const callers = await storm(world, 2 * inFlightMax);
  await world.pass(100);
  await world.finish(world.hosting.stop());
  await world.pass(1_000);
  expect(callers.every(({ isClosed }) => isClosed)).toBe(true);
  expect(world.starts).toBe(inFlightMax);
});

it('estimates the return of all clients from their connections and their customers', async () => {
  const { world, load } = await withBystander();
  const callers = await storm(world, 100);
  await world.pass(2 * measureEveryMs);
  expect(load.returnMs).toBe(201 * 8 + 101 * 10);
  for (const { connection } of callers) connection.close();
  await world.pass(2 * measureEveryMs);
  expect(load.returnMs).toBe(8 + 10);
});

it('counts the holders of a customer that it has taken over before they are back', async () => {
  const world = await HostingWorld.start();
  world.sessionsAtStart = 5;
  await world.connect(1);
  const { load } = world.server.options;
  await world.pass(2 * measureEveryMs);
  expect(load?.returnMs).toBe(5 * 8 + 10);
  // Sessions that clients abandon later must not extend the leases of all customers.
  world.server.sessions = 1_000;
  await world.pass(2 * measureEveryMs);
  expect(load?.returnMs).toBe(5 * 8 + 10);
  world.server.sessions = 1;
  await world.pass(2 * measureEveryMs);
  expect(load?.returnMs).toBe(8 + 10);
});

it('is overloaded while handshakes wait in its listener', async () => {
  const { world, load } = await withBystander();
  let waitMs = 100;
  world.hosting.watch({ longestWaitMs: () => waitMs });
  await world.pass(2 * measureEveryMs);
  expect(load.isOverloaded).toBe(false);
  waitMs = 101;
  await world.pass(2 * measureEveryMs);
  expect(load.isOverloaded).toBe(true);
});
