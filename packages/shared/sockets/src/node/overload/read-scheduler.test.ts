import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Runtime } from '@lic/interfaces';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { ReadScheduler } from './read-scheduler.ts';

const socketCount = 200;
/** A read takes 1 ms here. The clock is first read at some point of an iteration, and then only now and then. */
const readsPerIterationMax = limits.reads.sliceMsMax + 1 + 2 * limits.reads.readsPerCheck;

/** A server with a read scheduler. `events` has the event-loop iteration in which each socket was read. */
async function setUp() {
  const events: { readonly socket: Socket; readonly iteration: number }[] = [];
  const reads = new ReadScheduler({ ...runtime, monotonic: () => events.length });
  const accepted: Socket[] = [];
  let iteration = 0;
  let onEvent = (): void => {};
  const server = createServer((socket) => {
    const note = (): void => {
      if (events.at(-1)?.iteration !== iteration) setImmediate(() => iteration++);
      events.push({ socket, iteration });
      onEvent();
    };
    reads.add(socket);
    accepted.push(socket.on('data', note).on('end', note).on('error', note));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const clients: Socket[] = [];
  while (clients.length < socketCount) {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    clients.push(client);
    await Promise.all([once(client, 'connect'), once(server, 'connection')]);
  }
  onTestFinished(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  const received = async (count: number): Promise<void> => {
    while (events.length < count) await new Promise<void>((resolve) => (onEvent = resolve));
  };
  return { reads, clients, accepted, events, received };
}

it.each([
  ['send', (client: Socket) => client.write('a')],
  ['close', (client: Socket) => client.destroy()],
  ['reset', (client: Socket) => client.resetAndDestroy()],
])(
  'reads a few sockets in each iteration when all %s simultaneously, and each of them in the end',
  { tags: 'slow' },
  async (_, act) => {
    const { clients, events, received } = await setUp();
    for (const client of clients) act(client);
    await received(socketCount);
    const perIteration = events.map(({ iteration }) => events.filter((event) => event.iteration === iteration).length);
    expect(Math.max(...perIteration)).toBeLessThanOrEqual(readsPerIterationMax);
    expect(new Set(events.map(({ socket }) => socket)).size).toBe(socketCount);
  },
);

it('reads every socket once before it reads one again', { tags: 'slow' }, async () => {
  const { clients, accepted, events, received } = await setUp();
  for (const client of clients) client.write('a');
  await received(2 * readsPerIterationMax);
  clients[accepted.indexOf(events[0]!.socket)]!.write('again');
  await received(socketCount + 1);
  expect(events.findLastIndex(({ socket }) => socket === events[0]!.socket)).toBeGreaterThan(
    socketCount - readsPerIterationMax,
  );
});

it.each(['peer', 'session'] as const)(
  'reads a %s while the others wait, and says how long they do',
  { tags: 'slow' },
  async (kind) => {
    const { reads, clients, accepted, events, received } = await setUp();
    const marked = accepted.at(-1)!;
    reads.markAs(marked, kind);
    for (const client of clients) client.write('a');
    await once(marked, 'data');
    expect(events.length).toBeLessThan(socketCount / 2);
    expect(reads.longestWaitMs()).toBeGreaterThan(0);
    await received(socketCount);
    await expect.poll(() => reads.longestWaitMs(), { timeout: 60_000 }).toBe(0);
  },
);

it.each([
  ['are cut off', (socket: Socket) => socket.destroy(), true],
  ['are closed in order', (socket: Socket) => socket.end(), false],
])('tells whether to delay the new sockets of an address whose sockets %s', async (_, end, isDelayed) => {
  const delays: number[] = [];
  const setTimer: Runtime['setTimer'] = (delayMs, callback) => {
    delays.push(delayMs);
    return runtime.setTimer(0, callback);
  };
  const reads = new ReadScheduler({ ...runtime, setTimer, monotonic: () => 0 }, { expectsFloods: true });
  const server = createServer((socket) => {
    reads.add(socket);
    socket.on('data', () => end(socket)).on('close', () => server.emit('ended'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  for (let opened = 0; opened < 2 * limits.connections.cutOffPerSecond; opened++) {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
    client.resume().write('nonsense');
    await once(server, 'ended');
  }
  expect(Math.max(0, ...delays)).toBe(isDelayed ? limits.rates.delayMsMax : 0);
});
