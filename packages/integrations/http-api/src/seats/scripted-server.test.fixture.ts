import type { CloseReason, Connection, HttpExchange } from '@lic/interfaces';
import { type ClientMessage, decodeClientMessage } from '@lic/protocol';
import { encodeServerMessage, type ServerMessage } from '@lic/protocol/internal';
import { setUp } from '../plug-in.test.fixture.ts';

const welcome: ServerMessage = {
  ...{ t: 'welcome', protocol: 3, nonce: 'n'.repeat(43), server: { key: 'a', name: 'a', rank: 1 }, signature: '' },
  ...{ instance: null, bootId: '', licenseHash: 'abc', state: 'in-control', term: 1, control: null, servers: [] },
  challenge: 'c'.repeat(43),
  settings: { repeatAfterMs: 250, leaseMs: 60_000 },
};
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 1, position: 2, untilMs: 1 };
/** A server that queues each checkout. */
export const queueing = (leaseMs: number): Script => ({
  checkout: { t: 'queued', id: 1, seq: 1, epoch: 1, place },
  heartbeat: { t: 'heartbeatAnswer', number: 1, epoch: 1, leaseMs, ending: [] },
});

/** The server's answer to each type of message. */
type Script = Partial<Record<ClientMessage['t'], ServerMessage | ((message: ClientMessage) => ServerMessage)>>;

/** The plug-in on virtual time, with a server that answers by a script. Requests get the answers in `first` first. */
export function serverWith(script: Script, first: ServerMessage[] = []) {
  const seen = { connections: [] as Connection[], messages: [] as ClientMessage[], ends: [] as CloseReason['kind'][] };
  const { world, answer } = setUp((connection) => {
    seen.connections.push(connection);
    connection.onClose(({ kind }) => seen.ends.push(kind));
    connection.onFrame((frame) => {
      const message = decodeClientMessage(String(frame));
      seen.messages.push(message);
      const next = message.t === 'hello' ? welcome : (first.shift() ?? script[message.t]);
      const reply = typeof next === 'function' ? next(message) : next;
      if (reply !== undefined) connection.send(encodeServerMessage(reply));
    });
  });
  const key = 'k'.repeat(22);
  const body = JSON.stringify({ key, user: 'ann', host: 'desk', feature: 'compare', waitMs: 600_000 });
  const checkout = (request: Partial<HttpExchange> = {}) =>
    answer('/api/v1/checkout', { method: 'POST', readBody: async () => Buffer.from(body), ...request });
  const post = (verb: string, fields: object = {}) =>
    answer(`/api/v1/${verb}`, {
      method: 'POST',
      readBody: async () => Buffer.from(JSON.stringify({ key, ...fields })),
    });
  return { world, seen, checkout, post, answer };
}

const grant = { id: 'g1', feature: 'compare', version: '1', count: 1, sinceMs: 0, leaseMs: 60_000, checkoutSeq: 1 };
/** A server at which each key holds a seat. */
export const holding: Script = {
  resume: {
    t: 'resumed',
    id: 1,
    epoch: 2,
    grants: [{ ...grant, reclaim: 'lease', state: 'active' }],
    queue: [],
    ended: [],
  },
  goodbye: { t: 'done', id: 2, seq: 2, epoch: 2 },
};

/** A recovered server at which each key holds a seat of a feature that is not open yet. */
export const holdingClosed: Script = {
  resume: (message) => ({
    t: 'resumed',
    id: message.t === 'resume' ? message.id : 0,
    epoch: 2,
    grants: [{ ...grant, reclaim: 'lease', state: 'active', notOpen: true }],
    queue: [],
    ended: [],
  }),
};
