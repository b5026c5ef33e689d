import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { runtime } from '@lic/runtime';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { handshakeLimits, lineUpHandshakes, peerProtocol } from './handshake-line.ts';

/** The clock moves only where a test moves it: a handshake that takes long would not count any more, and on a busy machine each does. */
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
  lineUpHandshakes(server, { runtime: frozen, silentMsMax: 60_000, isSecondary: () => isSecondary });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterEach(() => {
  for (const client of clients) client.destroy();
  server.close();
});

async function say(text: string): Promise<Socket> {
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

/** Behind everything that has reached this process by now. */
async function allHeard(): Promise<void> {
  const before = begun.length;
  await say(peerProtocol);
  await haveBegun(before + 1);
  begun.pop();
}

it('hands a connection over with all bytes that were read', async () => {
  await say('a first word');
  await haveBegun(1);
  const [text] = (await once(begun[0]!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toBe('a first word');
});

it('limits concurrent handshakes, and starts the next when one ends or its client is gone', async () => {
  const more = 5;
  for (let at = 0; at < handshakeLimits.underWayMax + more; at++) await say('hello');
  await haveBegun(handshakeLimits.underWayMax);
  await allHeard();
  expect(begun).toHaveLength(handshakeLimits.underWayMax);
  server.emit('secureConnection', begun[0]);
  begun[1]!.destroy();
  await haveBegun(handshakeLimits.underWayMax + 2);
  await allHeard();
  expect(begun).toHaveLength(handshakeLimits.underWayMax + 2);
});

it('forgets a connection that closes while it waits', async () => {
  for (let at = 0; at < handshakeLimits.underWayMax; at++) await say('hello');
  await haveBegun(handshakeLimits.underWayMax);
  const [impatient] = [await say('impatient'), await say('patient')];
  impatient.destroy();
  await allHeard();
  await allHeard();
  server.emit('secureConnection', begun[0]);
  await haveBegun(handshakeLimits.underWayMax + 1);
  const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toBe('patient');
});

it('lets servers of the triad skip a backlog of clients', async () => {
  for (let at = 0; at < 2 * handshakeLimits.underWayMax; at++) await say('hello');
  await haveBegun(handshakeLimits.underWayMax);
  await say(`hello, I am a ${peerProtocol}`);
  await haveBegun(handshakeLimits.underWayMax + 1);
  const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
  expect(text.toString()).toContain(peerProtocol);
});

it('alternates between fresh and patient connections, and takes last those that may time out', async () => {
  for (let at = 0; at < handshakeLimits.underWayMax; at++) await say('hello');
  await haveBegun(handshakeLimits.underWayMax);
  const waitingSince = async (ms: number, text: string): Promise<void> => {
    nowMs = -ms;
    await say(text);
    await allHeard();
  };
  await waitingSince(handshakeLimits.givingUpMsMax + 1, 'patient');
  await waitingSince(handshakeLimits.givingUpMsMax + 1, 'patient');
  await waitingSince(handshakeLimits.freshMsMax + 1, 'tired');
  await waitingSince(0, 'fresh');
  await waitingSince(0, 'fresh');
  const order: string[] = [];
  for (let at = 0; at < 5; at++) {
    server.emit('secureConnection', begun[at]);
    await haveBegun(handshakeLimits.underWayMax + at + 1);
    const [text] = (await once(begun.at(-1)!.resume(), 'data')) as [Buffer];
    order.push(text.toString());
  }
  expect(order.slice(0, 2).sort()).toEqual(['fresh', 'patient']);
  expect(order.slice(2, 4).sort()).toEqual(['fresh', 'patient']);
  expect(order[4]).toBe('tired');
});

it('on a stand-by, makes a crowd wait for the server in control, and serves patient clients', async () => {
  isSecondary = true;
  for (let at = 0; at < handshakeLimits.underWayMax; at++) await say('hello');
  await haveBegun(handshakeLimits.underWayMax);
  for (let at = 0; at < handshakeLimits.standbyCrowdMin; at++) await say('crowd');
  await allHeard();
  const end = (at: number) => server.emit('secureConnection', begun[at]);
  end(0);
  await allHeard();
  expect(begun).toHaveLength(handshakeLimits.underWayMax);
  nowMs = handshakeLimits.givingUpMsMax + 1;
  end(1);
  await haveBegun(handshakeLimits.underWayMax + 1);
});

it('closes a connection that sends more than a first message of TLS', async () => {
  const client = await say('a'.repeat(handshakeLimits.helloBytesMax + 1));
  await new Promise((resolve) => client.resume().on('close', resolve));
  expect(begun).toEqual([]);
});
