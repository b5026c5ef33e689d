import { randomBytes } from 'node:crypto';
import { type ClientMessage, encodeClientMessage } from '@lic/protocol';

/** The behaviour of a flooding client. */
export interface FloodKind {
  readonly name: string;
  /** The number of concurrent connections. */
  readonly connections: number;
  /** Whether the client reads its answers. */
  readonly isReading: boolean;
  /** Undefined: the client repeatedly sends a hello and disconnects. */
  readonly request?: (id: number) => string;
}

const drawn = (bytes: number): string => randomBytes(bytes).toString('base64url');

/** The first message on every connection. */
export function hello(): string {
  return encodeClientMessage({ t: 'hello', protocol: { min: 1, max: 2 }, nonce: drawn(32), agent: 'flood' });
}

const status = (id: number): string => encodeClientMessage({ t: 'status', id } satisfies ClientMessage);

/** Each message is the first request of a new session. */
const unknownFeature = (id: number): string =>
  encodeClientMessage({
    t: 'checkout',
    id,
    session: drawn(16),
    seq: 1,
    awaited: 1,
    attempt: 1,
    epoch: 0,
    opening: { secret: drawn(32), user: 'flood', host: 'bench' },
    feature: 'no-such-feature',
    count: 1,
  });

export const floodKinds: readonly FloodKind[] = [
  { name: 'status requests', connections: 1, isReading: true, request: status },
  { name: 'status requests whose answers it never reads', connections: 1, isReading: false, request: status },
  { name: 'new sessions for an unknown feature', connections: 1, isReading: true, request: unknownFeature },
  { name: 'hellos on many connections', connections: 64, isReading: true },
];
