// The client's thread does not run for a while: the product computes, or its process is suspended.
import { firstRequest, grant, granted, heartbeatAnswer, holding, reply, resumes, start } from './servers.ts';
import {
  answer,
  call,
  checkin,
  checkout,
  ended,
  event,
  expect,
  holds,
  jump,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';
import { leaseMs, setup } from './values.ts';

const block = (ms: number): Steps => jump({ monotonicMs: ms, wallMs: ms });

/** The machine sleeps for an hour, which its monotonic clock misses. */
const sleep: Steps = [wait(10), jump({ wallMs: 3_600_000 })];

const end = (seq: number, reason: string): Steps =>
  send({ t: 'ended', grants: [{ grant: `g${seq}`, reason }] }, 'first');

export const blockScenarios: readonly Scenario[] = [
  {
    name: 'a block counts neither against a call nor against its connection',
    guarantees: ['F4'],
    steps: [
      holding(),
      wait(11_000),
      checkout('b'),
      expect({ t: 'checkout' }, { as: 'second' }),
      block(25_000),
      wait(500, { t: 'dial', server: 1 }, { t: 'hangUp' }),
      granted('second', grant(2)),
      result('b', 'OK'),
    ],
  },
  {
    name: 'a block does not count against a handshake',
    guarantees: ['F4'],
    steps: [
      start('leader1'),
      answer(1, 'hello', null),
      checkout('a'),
      expect({ t: 'hello' }, { as: 'hello' }),
      block(100_000),
      wait(200),
      send('$leader1', 'hello'),
      expect({ t: 'checkout', link: '$hello.link' }, { as: 'first' }),
      granted('first', grant(1)),
      result('a', 'OK'),
    ],
  },
  {
    name: 'an outage fails a call in a thread that is always blocked, and the error names the blocks',
    guarantees: ['F4'],
    steps: [
      checkout('a'),
      // The call has its 10 s, the longest block, and a minute.
      Array.from({ length: 8 }, () => [block(9_000), wait(10)]),
      block(9_000),
      expect({ t: 'result', call: 'a', code: 'NO_SERVER', says: ['thread was blocked or suspended for'] }),
    ],
  },
  {
    name: 'a block does not extend a wait in the queue',
    guarantees: ['Q3'],
    steps: [
      firstRequest({ waitMs: 20_000 }),
      reply('first', 'queued', {
        place: { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 1, position: 1, untilMs: setup.wallMs + 20_000 },
      }),
      block(40_000),
      result('a', 'WAIT_OVER'),
    ],
  },
  {
    name: 'a block does not extend a consumption beyond two minutes',
    guarantees: ['I5'],
    steps: [
      start('leader1'),
      call('consume', { as: 'a', feature: 'render', count: 1 }),
      expect({ t: 'consume' }),
      block(121_000),
      expect({ t: 'result', call: 'a' }),
    ],
  },
  {
    name: 'the answer to a heartbeat from before a sleep renews no lease',
    guarantees: ['L4'],
    steps: [
      holding(),
      answer(1, 'heartbeat', null),
      expect({ t: 'heartbeat' }, { withinMs: leaseMs / 2, as: 'beat' }),
      sleep,
      send(heartbeatAnswer('beat'), 'beat'),
      holds('a', false),
      expect({ t: 'heartbeat' }, { as: 'beat' }),
      send(heartbeatAnswer('beat'), 'beat'),
      holds('a', true),
    ],
  },
  {
    name: 'the answer to a request from before a sleep renews no lease',
    guarantees: ['L4'],
    steps: [
      holding(),
      answer(1, 'heartbeat', null),
      checkout('b'),
      expect({ t: 'checkout' }, { as: 'second' }),
      sleep,
      granted('second', grant(2)),
      holds('a', false),
      expect({ t: 'heartbeat' }, { as: 'beat' }),
      send(heartbeatAnswer('beat'), 'beat'),
      result('b', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a lease that has run out in a block is reported as lost before its checkin',
    guarantees: ['L4'],
    steps: [holding(), block(2 * leaseMs), checkin('a'), expect({ t: 'event', event: 'lost' })],
  },
  {
    name: 'a lease that has run out in a block is reported as lost before a close',
    guarantees: ['L4'],
    steps: [holding(), block(2 * leaseMs), call('close'), event('a', 'lost')],
  },
  {
    name: 'a lease that has run out in a block is reported as lost before its end',
    guarantees: ['L4'],
    steps: [
      holding(),
      answer(1, 'heartbeat', null),
      block(2 * leaseMs),
      end(1, 'reclaimed'),
      event('a', 'lost'),
      ended('a', 'reclaimed'),
    ],
  },
];

/** The checkout `a` reaches a server that answers no heartbeat by itself. */
const unconfirmed: Steps = [firstRequest(), answer(1, 'heartbeat', null)];

/** The client reads the grant for this request only after a block, and asks the server to confirm it. */
const grantedLate = (to: string, seq: number, blockMs = 2 * leaseMs): Steps => [
  block(blockMs),
  granted(to, grant(seq)),
  expect({ t: 'heartbeat' }, { as: 'beat' }),
  wait(100),
];

const reclaimedEarly = (to: string, seq: number): Steps => [
  grantedLate(to, seq),
  end(seq, 'reclaimed'),
  send(heartbeatAnswer('beat'), 'beat'),
];

/** For clients in which an operation begins as soon as its checkout returns. */
export const operationScenarios: readonly Scenario[] = [
  {
    name: 'a checkout returns at once with half of its lease left',
    guarantees: ['I3'],
    steps: [unconfirmed, block(0.49 * leaseMs), granted('first', grant(1)), result('a', 'OK')],
  },
  {
    name: 'a checkout with less than half of its lease left waits for a confirmation',
    guarantees: ['I3'],
    steps: [
      unconfirmed,
      grantedLate('first', 1, 0.51 * leaseMs),
      send(heartbeatAnswer('beat'), 'beat'),
      result('a', 'OK'),
    ],
  },
  {
    name: "a session's first checkout waits for a confirmation if its answer is read after a sleep",
    guarantees: ['I3', 'L4'],
    steps: [
      unconfirmed,
      sleep,
      granted('first', grant(1)),
      expect({ t: 'heartbeat' }, { as: 'beat' }),
      wait(100),
      send(heartbeatAnswer('beat'), 'beat'),
      result('a', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a checkout is repeated if its grant was reclaimed in a block',
    guarantees: ['I3'],
    steps: [
      unconfirmed,
      grantedLate('first', 1),
      resumes(1, []),
      send({ t: 'heartbeatRefused', number: '$beat.number', code: 'UNKNOWN_SESSION' }, 'beat'),
      expect({ t: 'checkout', seq: 2 }, { as: 'again' }),
      wait(0),
      granted('again', grant(2), { epoch: 2 }),
      result('a', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a checkout fails when its third grant was reclaimed in a block',
    guarantees: ['I3'],
    steps: [
      unconfirmed,
      reclaimedEarly('first', 1),
      [2, 3].map((seq) => [expect({ t: 'checkout', seq }, { as: 'again' }), reclaimedEarly('again', seq)]),
      result('a', 'GRANT_ENDED'),
      wait(1_000, { t: 'checkout' }),
    ],
  },
  {
    name: 'a checkout fails if its grant is revoked before the confirmation',
    guarantees: ['L5'],
    steps: [
      unconfirmed,
      grantedLate('first', 1),
      send({ t: 'ending', grants: [{ grant: 'g1', reason: 'revoked' }] }, 'first'),
      expect({ t: 'result', call: 'a', code: 'GRANT_ENDED', says: ['revoked'] }),
      expect({ t: 'acknowledge', grants: ['g1'] }),
      wait(500, { t: 'checkout' }),
    ],
  },
];
