import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { addressPaceLimits, type Runtime } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { ReadTurns, readLimits } from './read-turns.ts';

const crowd = 200;
/** A read takes 1 ms here. The clock is first read at some point of a turn, and then only now and then. */
const readsInTurnMax = readLimits.turnMsMax + 1 + 2 * readLimits.readsPerCheck;

/** A server whose sockets read in turns. `events` has the turn of the event loop in which each socket was read. */
async function setUp() {
  const events: { readonly socket: Socket; readonly turn: number }[] = [];
  const reads = new ReadTurns({ ...runtime, monotonic: () => events.length });
  const accepted: Socket[] = [];
  let turn = 0;
  let onEvent = (): void => {};
  const server = createServer((socket) => {
    const note = (): void => {
      if (events.at(-1)?.turn !== turn) setImmediate(() => turn++);
      events.push({ socket, turn });
      onEvent();
    };
    reads.add(socket);
    accepted.push(socket.on('data', note).on('end', note).on('error', note));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const clients: Socket[] = [];
  while (clients.length < crowd) {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
    clients.push(client);
    await Promise.all([once(client, 'connect'), once(server, 'connection')]);
  }
  onTestFinished(() => {
    for (const client of clients) client.destroy();
    server.close();
  });
  const heard = async (count: number): Promise<void> => {
    while (events.length < count) await new Promise<void>((resolve) => (onEvent = resolve));
  };
  return { reads, clients, accepted, events, heard };
}

it.each([
  ['send', (client: Socket) => client.write('a')],
  ['close', (client: Socket) => client.destroy()],
  ['reset', (client: Socket) => client.resetAndDestroy()],
])('reads a few sockets in each turn when all %s at once, and each of them in the end', async (_, act) => {
  const { clients, events, heard } = await setUp();
  for (const client of clients) act(client);
  await heard(crowd);
  const inTurn = events.map(({ turn }) => events.filter((event) => event.turn === turn).length);
  expect(Math.max(...inTurn)).toBeLessThanOrEqual(readsInTurnMax);
  expect(new Set(events.map(({ socket }) => socket)).size).toBe(crowd);
});

it('reads every socket once before it reads one again', async () => {
  const { clients, accepted, events, heard } = await setUp();
  for (const client of clients) client.write('a');
  await heard(2 * readsInTurnMax);
  clients[accepted.indexOf(events[0]!.socket)]!.write('again');
  await heard(crowd + 1);
  expect(events.findLastIndex(({ socket }) => socket === events[0]!.socket)).toBeGreaterThan(crowd - readsInTurnMax);
});

it.each(['peer', 'session'] as const)('reads a %s while the others wait, and says how long they do', async (kind) => {
  const { reads, clients, accepted, events, heard } = await setUp();
  const marked = accepted.at(-1)!;
  reads.markAs(marked, kind);
  for (const client of clients) client.write('a');
  await once(marked, 'data');
  expect(events.length).toBeLessThan(crowd / 2);
  expect(reads.longestWaitMs()).toBeGreaterThan(0);
  await heard(crowd);
  await expect.poll(() => reads.longestWaitMs(), { timeout: 60_000 }).toBe(0);
});

it.each([
  ['are cut off', (socket: Socket) => socket.destroy(), true],
  ['are closed in order', (socket: Socket) => socket.end(), false],
])('tells whether to delay the new sockets of an address whose sockets %s', async (_, end, isDelayed) => {
  const delays: number[] = [];
  const setTimer: Runtime['setTimer'] = (delayMs, callback) => {
    delays.push(delayMs);
    return runtime.setTimer(0, callback);
  };
  const reads = new ReadTurns({ ...runtime, setTimer, monotonic: () => 0 }, { expectsFloods: true });
  const server = createServer((socket) => {
    reads.add(socket);
    socket.on('data', () => end(socket)).on('close', () => server.emit('ended'));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  for (let opened = 0; opened < 2 * readLimits.cutOffPerSecond; opened++) {
    const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
    client.resume().write('nonsense');
    await once(server, 'ended');
  }
  expect(Math.max(0, ...delays)).toBe(isDelayed ? addressPaceLimits.delayMsMax : 0);
});
