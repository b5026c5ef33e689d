import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { limits } from '@lic/overload';
import { runtime } from '@lic/runtime';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { peerProtocol, queueHandshakes } from './handshake-queue.ts';

const { inFlightMax, freshMsMax, givingUpMsMax, helloBytesMax } = limits.handshakes;

/**
 * The clock moves only when a test moves it, since slow handshakes stop counting, and on a busy machine all are slow.
 */
let nowMs: number;
const frozen = { ...runtime, monotonic: () => nowMs };

let server: Server;
/** Connections whose handshake has begun: the test stands in for TLS, which answers nothing here. */
let begun: Socket[];
let clients: Socket[];
let onBegun: (() => void) | undefined;
let isSecondary: boolean;

beforeEach(async () => {
  nowMs = 0;
  isSecondary = false;
  server = createServer();
  // The server of the last test may still begin a handshake.
  const begunHere: Socket[] = [];
  begun = begunHere;
  clients = [];
  server.removeAllListeners('connection');
  server.on('connection', (socket: Socket) => {
    begunHere.push(socket);
    onBegun?.();
  });
  queueHandshakes(server, { runtime: frozen, silentMsMax: 60_000, isSecondary: () => isSecondary });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(() => {
  for (const client of clients) client.destroy();
  server.close();
});

async function connectAndSend(text: string): Promise<Socket> {
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  clients.push(client.on('error', () => {}));
  await once(client, 'connect');
  client.write(text);
  return client;
}

async function haveBegun(count: number): Promise<void> {
  while (begun.length < count)
    await new Promise<void>((resolve) => {
      onBegun = resolve;
    });
}

/** Resolves once the server has received everything that was sent before. */
async function allReceived(): Promise<void> {
  const before = begun.length;
  await connectAndSend(peerProtocol);
  await haveBegun(before + 1);
  begun.pop();
}

it('hands a connection over with all bytes that were read', async () => {
  await connectAndSend('a first message');
  await haveBegun(1);
  const [text] = (await once(begun[0]!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toBe('a first message');
});

it('limits concurrent handshakes, and starts the next when one ends or its client is gone', async () => {
  const more = 5;
  for (let at = 0; at < inFlightMax + more; at++) await connectAndSend('hello');
  await haveBegun(inFlightMax);
  await allReceived();
  expect(begun).toHaveLength(inFlightMax);
  server.emit('secureConnection', begun[0]);
  begun[1]!.destroy();
  await haveBegun(inFlightMax + 2);
  await allReceived();
  expect(begun).toHaveLength(inFlightMax + 2);
});

it('forgets a connection that closes while it waits', async () => {
  for (let at = 0; at < inFlightMax; at++) await connectAndSend('hello');
  await haveBegun(inFlightMax);
  const [impatient] = [await connectAndSend('impatient'), await connectAndSend('patient')];
  impatient.destroy();
  await allReceived();
  await allReceived();
  server.emit('secureConnection', begun[0]);
  await haveBegun(inFlightMax + 1);
  const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toBe('patient');
});

it('lets servers of the triad skip a backlog of clients', async () => {
  for (let at = 0; at < 2 * inFlightMax; at++) await connectAndSend('hello');
  await haveBegun(inFlightMax);
  await connectAndSend(`hello, I am a ${peerProtocol}`);
  await haveBegun(inFlightMax + 1);
  const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toContain(peerProtocol);
});

it('alternates between fresh and patient connections, and takes last those that may time out', async () => {
  for (let at = 0; at < inFlightMax; at++) await connectAndSend('hello');
  await haveBegun(inFlightMax);
  const waitingSince = async (ms: number, text: string): Promise<void> => {
    nowMs = -ms;
    await connectAndSend(text);
    await allReceived();
  };
  await waitingSince(givingUpMsMax + 1, 'patient');
  await waitingSince(givingUpMsMax + 1, 'patient');
  await waitingSince(freshMsMax + 1, 'expiring');
  await waitingSince(0, 'fresh');
  await waitingSince(0, 'fresh');
  const order: string[] = [];
  for (let at = 0; at < 5; at++) {
    server.emit('secureConnection', begun[at]);
    await haveBegun(inFlightMax + at + 1);
    const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
    order.push(text.toString());
  }
  expect(order.slice(0, 2).sort()).toEqual(['fresh', 'patient']);
  expect(order.slice(2, 4).sort()).toEqual(['fresh', 'patient']);
  expect(order[4]).toBe('expiring');
});

it('on a standby, makes a storm of clients wait for the leader, and serves patient clients', async () => {
  isSecondary = true;
  for (let at = 0; at < inFlightMax; at++) await connectAndSend('hello');
  await haveBegun(inFlightMax);
  for (let at = 0; at < limits.storm.clientsMin; at++) await connectAndSend('storm');
  await allReceived();
  const end = (at: number) => server.emit('secureConnection', begun[at]);
  end(0);
  await allReceived();
  expect(begun).toHaveLength(inFlightMax);
  nowMs = givingUpMsMax + 1;
  end(1);
  await haveBegun(inFlightMax + 1);
});

it('closes a connection that sends more than a first message of TLS', async () => {
  const client = await connectAndSend('a'.repeat(helloBytesMax + 1));
  await new Promise((resolve) => client.resume().on('close', resolve));
  expect(begun).toEqual([]);
});
