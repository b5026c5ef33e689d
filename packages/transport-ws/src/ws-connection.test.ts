import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect as connectRaw, type Socket } from 'node:net';
import {
  type CloseReason,
  type Connection,
  type Frame,
  isLicError,
  type Listener,
  silentLogger,
} from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { unfinishedBytesMax } from '@lic/sockets';
import { describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { ws } from './node/ws.ts';
import { pieceBytes } from './node/ws-connection.ts';
import type { WsOptions } from './node.ts';

interface PlainClientPair {
  /** The other end, as a plain WebSocket client. */
  readonly plainClient: WebSocket;
  readonly connection: Connection;
  readonly frames: Frame[];
  readonly ended: Promise<CloseReason>;
}

const context = { runtime, logger: silentLogger };

async function listening(options: WsOptions, body: (listener: Listener, next: Promise<Connection>) => Promise<void>) {
  let accepted: (connection: Connection) => void = () => {};
  const next = new Promise<Connection>((resolve) => {
    accepted = resolve;
  });
  const listener = await ws(options)(context).listen('ws://127.0.0.1:0', { onConnection: accepted });
  try {
    await body(listener, next);
  } finally {
    await listener.close();
  }
}

function withPlainClient(options: WsOptions, body: (pair: PlainClientPair) => Promise<void>): Promise<void> {
  return listening(options, async (listener, next) => {
    const plainClient = openWebSocket(listener.address);
    plainClient.on('error', () => {});
    const connection = await next;
    const frames: Frame[] = [];
    const ended = new Promise<CloseReason>((resolve) => connection.onClose(resolve));
    connection.onFrame((frame) => frames.push(frame));
    if (plainClient.readyState !== WebSocket.OPEN) await once(plainClient, 'open');
    try {
      await body({ plainClient, connection, frames, ended });
    } finally {
      plainClient.terminate();
      connection.abort();
    }
  });
}

const sockets = new WeakMap<WebSocket, Socket>();
const socketOf = (webSocket: WebSocket): Socket => sockets.get(webSocket)!;

/** A plain WebSocket client, whose socket {@link socketOf} returns once it is open. */
function openWebSocket(address: string): WebSocket {
  const webSocket = new WebSocket(address);
  return webSocket.once('upgrade', ({ socket }) => sockets.set(webSocket, socket));
}

describe('ws connection with a foreign peer', () => {
  it('speaks text and binary messages without compression', () =>
    withPlainClient({}, async ({ plainClient, connection, ended, frames }) => {
      expect(plainClient.extensions).toBe('');
      const seen: unknown[] = [];
      plainClient.on('message', (data: Buffer, isBinary) => seen.push([data.toString(), isBinary]));
      connection.send('text');
      connection.send(Buffer.from('bytes'));
      connection.close();
      const [code] = (await once(plainClient, 'close')) as [number];
      expect(code).toBe(1000);
      expect(seen).toEqual([
        ['text', false],
        ['bytes', true],
      ]);
      expect((await ended).kind).toBe('local');
      expect(frames).toEqual([]);
    }));

  it('sends nothing after its close frame, even if a request arrived with the close', () =>
    withPlainClient({}, async ({ plainClient, connection, ended }) => {
      const received: Buffer[] = [];
      const socket = socketOf(plainClient);
      socket.on('data', (bytes: Buffer) => received.push(bytes));
      connection.onFrame(() => connection.send('answer'));
      socket.cork();
      plainClient.send('question');
      plainClient.close(1000);
      socket.uncork();
      expect((await ended).kind).toBe('orderly');
      await once(plainClient, 'close');
      expect(Buffer.concat(received).toString('hex')).toBe('880203e8');
    }));

  it.each([
    ['begins with a pong', ['pong', 'send'], 'orderly'],
    ['sends a pong later', ['send', 'pong'], 'reset'],
  ] as const)('takes the bare FIN of a peer that %s by its first frame', (_what, steps, kind) =>
    withPlainClient({}, async ({ plainClient, ended }) => {
      for (const step of steps) plainClient[step]('a');
      socketOf(plainClient).end();
      expect((await ended).kind).toBe(kind);
    }),
  );

  it.each([
    ['1000, done', (one: WebSocket) => one.close(1000), 'orderly'],
    ['1001, going away', (one: WebSocket) => one.close(1001), 'orderly'],
    ['no code', (one: WebSocket) => one.close(), 'orderly'],
    ['1009, it could not take our message', (one: WebSocket) => one.close(1009), 'reset'],
    ['4000, a code of its own', (one: WebSocket) => one.close(4000), 'orderly'],
    ['a bare FIN', (one: WebSocket) => socketOf(one).end(), 'reset'],
    ['a reset', (one: WebSocket) => socketOf(one).resetAndDestroy(), 'reset'],
    ['text that is not UTF-8', (one: WebSocket) => one.send(Uint8Array.of(0xff), { binary: false }), 'protocol'],
    ['a frame of unknown kind', (one: WebSocket) => socketOf(one).write(Uint8Array.of(0x83, 0x80)), 'protocol'],
  ])('after its last message ends by %s', (_name, end, kind) =>
    withPlainClient({}, async ({ plainClient, frames, ended }) => {
      plainClient.send('last words');
      end(plainClient);
      expect((await ended).kind).toBe(kind);
      expect(frames).toEqual(['last words']);
    }),
  );

  it('batches the writes of one event-loop iteration', () =>
    withPlainClient({}, async ({ plainClient, connection }) => {
      let chunks = 0;
      socketOf(plainClient).on('data', () => chunks++);
      let messages = 0;
      const all = new Promise<void>((resolve) =>
        plainClient.on('message', () => {
          if (++messages === 1_000) resolve();
        }),
      );
      for (let number = 0; number < 1_000; number++) connection.send('0123456789');
      await all;
      expect(chunks).toBe(1);
    }));
});

describe('ws listener', () => {
  it('answers plain HTTP with the purpose of the port', () =>
    listening({}, async ({ address }) => {
      const call = request(address.replace('ws:', 'http:')).end();
      const [response] = (await once(call, 'response')) as [IncomingMessage];
      let body = '';
      for await (const chunk of response) body += String(chunk);
      expect(response.statusCode).toBe(426);
      expect(response.headers.upgrade).toBe('websocket');
      expect(body).toContain(`Point a lic client at ${address}`);
    }));

  it('drops connections that do not upgrade', () =>
    listening({ handshakeMsMax: 50 }, async ({ address }, next) => {
      void next.then(() => expect.unreachable());
      const dumb = connectRaw(Number(address.split(':').at(-1)), '127.0.0.1');
      dumb.on('error', () => {}).resume();
      await once(dumb, 'close');
    }));

  it('ends the oldest connection when incomplete messages have too many fragments', { tags: 'slow' }, async () => {
    const ends: CloseReason[] = [];
    const onConnection = (connection: Connection): void => {
      connection.onFrame(() => {});
      connection.onClose((reason) => ends.push(reason));
    };
    const listener = await ws()(context).listen('ws://127.0.0.1:0', { onConnection });
    const fragments = 16_000;
    const oneByte = (opcode: number): string => String.fromCharCode(opcode, 0x81, 0, 0, 0, 0, 97);
    const plainClients: WebSocket[] = [];
    while (plainClients.length <= unfinishedBytesMax / (fragments * pieceBytes)) {
      const plainClient = openWebSocket(listener.address).on('error', () => {});
      plainClients.push(plainClient);
      await once(plainClient, 'open');
      socketOf(plainClient).write(oneByte(1) + oneByte(0).repeat(fragments), 'latin1');
    }
    await expect.poll(() => ends[0]?.message, { timeout: 60_000 }).toContain('too many messages were incomplete');
    for (const plainClient of plainClients) plainClient.terminate();
    await listener.close();
  });

  it('names the options that listening on wss needs', async () => {
    const listen = ws()(context).listen('wss://127.0.0.1:0', { onConnection: () => {} });
    await expect(listen).rejects.toThrow(/can't listen on wss:.*key and a certificate/);
  });
});

describe('ws dial', () => {
  it('fails where the other side is no WebSocket server', async () => {
    const { createServer } = await import('node:http');
    const server = createServer((_request, response) => response.writeHead(404).end());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as { port: number };
    const dial = ws()(context).dial(`ws://127.0.0.1:${port}`);
    await expect(dial).rejects.toSatisfy((error) => isLicError(error, 'DIAL_FAILED') && error.retryable);
    server.close();
  });

  it('refuses invalid options', () => {
    expect(() => ws({ pingAfterMs: 100, silenceMsMax: 199 })).toThrow(/at least twice/);
    expect(() => ws({ lowWaterBytes: 2, highWaterBytes: 1 })).toThrow(/lowWaterBytes/);
    expect(() => ws({ frameBytesMax: 0.5 })).toThrow(/positive integer/);
  });
});

it('reads nothing while paused, and everything after resuming', () =>
  withPlainClient({}, async ({ plainClient, connection }) => {
    connection.setReading?.(false);
    let received: Frame | undefined;
    const hears = (of: Connection): Promise<Frame> => new Promise((resolve) => of.onFrame(resolve));
    const held = hears(connection).then((text) => {
      received = text;
    });
    plainClient.send('held back');
    // A frame that was sent later on another connection has arrived by then.
    await withPlainClient({}, async (other) => {
      const next = hears(other.connection);
      other.plainClient.send('read');
      expect(await next).toBe('read');
    });
    expect(received).toBeUndefined();
    connection.setReading?.(true);
    await held;
    expect(received).toBe('held back');
  }));
