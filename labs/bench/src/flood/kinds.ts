import { randomBytes } from 'node:crypto';
import type { ClientMessage } from '@lic/protocol';
import { encodeClientMessage } from '@lic/protocol/internal';

/** The behaviour of a flooding client. */
export interface FloodKind {
  readonly name: string;
  /** The number of concurrent connections. */
  readonly connections: number;
  /** The client never reads its answers. */
  readonly neverReads?: true;
  /** It dials the port for WebSocket and HTTP. */
  readonly isWs?: true;
  /** It dials a standby. */
  readonly isRelayed?: true;
  /** Messages that are sent first, each after the answer to the previous one. Default: a hello over tcp. */
  readonly greetings?: () => readonly Buffer[];
  /** Each connection takes a seat after its greetings. */
  readonly hasSeat?: true;
  /** Each message differs from all before it. Otherwise one write is repeated, which leaves the CPUs to the servers. */
  readonly isCounting?: true;
  /** The repeated message, numbered from 1. Undefined: the client disconnects after its greetings, and dials again. */
  readonly message?: (id: number, session: string) => Buffer;
}

/** Random bytes as text. */
export const randomText = (bytes: number): string => randomBytes(bytes).toString('base64url');

/** A frame over tcp (docs/reference/protocol.md). */
function tcpFrame(text: string, kind = 1): Buffer {
  const header = Buffer.alloc(5, kind);
  header.writeUInt32BE(Buffer.byteLength(text));
  return Buffer.concat([header, Buffer.from(text)]);
}

const framed = (message: ClientMessage): Buffer => tcpFrame(encodeClientMessage(message));

/** The first message on a connection. */
export const hello = (relay = false): Buffer =>
  framed({ t: 'hello', protocol: { min: 1, max: 2 }, nonce: randomText(32), agent: 'flood', ...(relay && { relay }) });

const get = (path: string, headers = ''): Buffer =>
  Buffer.from(`GET ${path} HTTP/1.1\r\nHost: localhost\r\n${headers}\r\n`);
const upgrade = get(
  '/',
  `Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==\r\n`,
);
/** A frame of less than 126 bytes from a WebSocket client. */
const wsFrame = (payload: Buffer, opcode = 1): Buffer =>
  Buffer.concat([Buffer.from([0x80 | opcode, 0x80 | payload.length, 0, 0, 0, 0]), payload]);

function checkout(seq: number, session: string, feature: string): Buffer {
  const opening =
    seq === 1 ? { epoch: 0, opening: { secret: randomText(32), user: 'flood', host: 'bench' } } : { epoch: 1 };
  return framed({ t: 'checkout', id: seq, session, seq, awaited: seq, attempt: 1, ...opening, feature, count: 1 });
}

const status = (id: number): Buffer => framed({ t: 'status', id });
const newSession = (): Buffer => checkout(1, randomText(16), 'no-such-feature');

/** Opens the session with a seat. */
export const firstCheckout = (session: string): Buffer => checkout(1, session, 'compare');

/** A client that sends checkouts without awaiting their denials. */
export const deniedCheckouts: FloodKind = {
  name: 'denied checkouts of a client with a seat',
  connections: 1,
  isCounting: true,
  hasSeat: true,
  message: (id, session) => checkout(id + 1, session, 'no-such-feature'),
};

export const floodKinds: readonly FloodKind[] = [
  { name: 'status requests', connections: 1, message: status },
  { name: 'status requests whose answers it never reads', connections: 1, neverReads: true, message: status },
  { name: 'new sessions for an unknown feature', connections: 1, isCounting: true, message: newSession },
  { name: 'hellos on many connections', connections: 64 },
  {
    name: 'WebSocket pongs',
    connections: 8,
    isWs: true,
    greetings: () => [upgrade, wsFrame(hello().subarray(5))],
    message: () => wsFrame(Buffer.alloc(0), 10),
  },
  { name: 'tcp pings', connections: 64, message: () => tcpFrame('', 9) },
  { name: 'empty messages', connections: 64, message: () => tcpFrame('') },
  { name: 'messages of 16 MB', connections: 8, message: () => tcpFrame('é'.repeat(8_000_000)) },
  {
    name: 'searches',
    connections: 64,
    message: (id) => framed({ t: 'admin', id, request: { verb: 'grants', limit: 1_000 } }),
  },
  {
    name: 'guessed tokens',
    connections: 64,
    message: (id) =>
      framed({ t: 'admin', id, proof: { key: `ed25519:guess-${id}`, signature: 'x' }, request: { verb: 'drain' } }),
  },
  {
    name: 'heartbeats',
    connections: 8,
    hasSeat: true,
    message: (number, session) => framed({ t: 'heartbeat', session, epoch: 1, number }),
  },
  deniedCheckouts,
  {
    name: 'checkouts for sessions of others',
    connections: 1,
    hasSeat: true,
    message: (id) => checkout(id + 1, randomText(16), 'compare'),
  },
  {
    name: 'relayed new sessions',
    connections: 8,
    isRelayed: true,
    greetings: () => [hello(true)],
    message: newSession,
  },
  { name: 'HTTP requests on many connections', connections: 8, isWs: true, greetings: () => [get('/api/v1/grants')] },
  {
    name: 'pipelined HTTP requests',
    connections: 8,
    isWs: true,
    greetings: () => [],
    message: () => get('/api/v1/status'),
  },
  {
    name: 'connections that send nonsense',
    connections: 8,
    greetings: () => [],
    message: () => Buffer.from('nonsense'),
  },
];
