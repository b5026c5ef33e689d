// What the servers say and do in many scenarios. `to` names the observation of the request that is answered.
import { answer, checkout, expect, type Fields, listen, reset, result, type Steps, send, wait } from './steps.ts';
import { leaseMs, setup, type welcomes } from './values.ts';

/** The time that a client gets to find another server after it has lost its connection. */
export const failoverMs = 1_000;

/** The grant for the checkout with this `seq`. */
export function grant(seq: number, changes: Fields = {}): Fields {
  const seats = { feature: 'compare', version: '12.0', count: 1 };
  const terms = { sinceMs: setup.wallMs, leaseMs, reclaim: 'lease', state: 'active' };
  return { id: `g${seq}`, ...seats, ...terms, checkoutSeq: seq, ...changes };
}

export function reply(to: string, t: string, fields: Fields = {}): Steps {
  return send({ t, id: `$${to}.id`, seq: `$${to}.seq`, epoch: 1, ...fields }, to);
}

export function granted(to: string, given: Fields, fields: Fields = {}): Steps {
  return reply(to, 'granted', { grant: given, licenseHash: '$licenseHash', ...fields });
}

export function error(to: string, code: string, fields: Fields = {}): Fields {
  return { t: 'error', id: `$${to}.id`, code, message: 'The request was refused.', retryable: false, ...fields };
}

export function heartbeatAnswer(to: string, fields: Fields = {}): Fields {
  return { t: 'heartbeatAnswer', number: `$${to}.number`, epoch: `$${to}.epoch`, leaseMs, ending: [], ...fields };
}

/** The server answers each resume with epoch 2, and with these grants. */
export function resumes(server: number, grants: readonly Fields[], fields: Fields = {}): Steps {
  const lists = { grants, queue: [], ended: [] };
  return answer(server, 'resume', {
    t: 'resumed',
    id: '$it.id',
    epoch: 2,
    ...lists,
    licenseHash: '$licenseHash',
    ...fields,
  });
}

/** The server of this welcome accepts connections, and answers hellos and heartbeats. */
export function start(welcome: keyof typeof welcomes): Steps {
  const server = Number(welcome.at(-1));
  return [
    listen(server, 'accept'),
    answer(server, 'hello', `$${welcome}`),
    answer(server, 'heartbeat', heartbeatAnswer('it')),
  ];
}

export function kill(server: number): Steps {
  return [listen(server, 'refuse'), reset(server)];
}

/** The network drops everything between the client and the server. */
export function cutOff(server: number): Steps {
  return [listen(server, 'ignore'), answer(server, 'heartbeat', null)];
}

/** The checkout `a` reaches the primary as the request `first`. */
export function firstRequest(fields: Fields = {}, welcome: keyof typeof welcomes = 'leader1'): Steps {
  return [
    start(welcome),
    checkout('a', fields),
    expect({ t: 'checkout', seq: 1, epoch: 0, ...fields }, { as: 'first' }),
  ];
}

/** The client gets the seat `a`, which is the grant `g1`, from the primary. */
export function holding(welcome: keyof typeof welcomes = 'leader1'): Steps {
  return [firstRequest({}, welcome), granted('first', grant(1)), result('a', 'OK'), wait(0)];
}
