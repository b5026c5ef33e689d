import {
  cutOff,
  failoverMs,
  firstRequest,
  grant,
  granted,
  heartbeatAnswer,
  holding,
  kill,
  reply,
  resumes,
  start,
} from './servers.ts';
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
import { leaseMs } from './values.ts';

/** A heartbeat is due after a quarter of the lease. */
const heartbeatMs = 15_200;

/** The seat `a` is held for so long from now on, and then reported as lost. */
const lostAfter = (ms: number): Steps => [wait(ms - 100), holds('a', true), event('a', 'lost', 300)];

const clockSteps = [
  ['forward', 2_000],
  ['back', -2_000],
] as const;

export const leaseScenarios: readonly Scenario[] = [
  {
    name: 'a heartbeat every quarter of the lease keeps the seat, on one connection',
    guarantees: ['L1', 'F4'],
    steps: [
      holding(),
      wait(14_000, { t: 'heartbeat' }),
      expect({ t: 'heartbeat', session: '$first.session', epoch: 1 }, { withinMs: 1_200 }),
      wait(14_000, { t: 'heartbeat' }),
      expect({ t: 'heartbeat' }, { withinMs: 1_200 }),
      wait(3 * leaseMs, { t: 'dial' }, { t: 'hangUp' }),
      holds('a', true),
    ],
  },
  {
    name: 'the shortest lease decides when heartbeats are sent',
    guarantees: ['L1'],
    steps: [
      holding(),
      checkout('b'),
      expect({ t: 'checkout' }, { as: 'second' }),
      granted('second', grant(2, { leaseMs: 10_000 })),
      result('b', 'OK'),
      expect({ t: 'heartbeat' }, { withinMs: 2_700 }),
    ],
  },
  {
    name: 'a lease counts from when the checkout was sent',
    guarantees: ['L1', 'I3'],
    steps: [
      firstRequest(),
      wait(700),
      granted('first', grant(1)),
      kill(1),
      result('a', 'OK'),
      lostAfter(leaseMs - 700),
    ],
  },
  {
    name: 'a lease counts from when the heartbeat was sent',
    guarantees: ['L1', 'I3'],
    steps: [
      holding(),
      cutOff(1),
      expect({ t: 'heartbeat' }, { withinMs: heartbeatMs, as: 'beat' }),
      wait(700),
      send(heartbeatAnswer('beat'), 'beat'),
      kill(1),
      lostAfter(leaseMs - 700),
    ],
  },
  {
    name: 'a refused heartbeat extends no lease',
    guarantees: ['L1', 'F1'],
    steps: [
      holding(),
      answer(1, 'heartbeat', { t: 'heartbeatRefused', number: '$it.number', code: 'NO_QUORUM' }),
      lostAfter(leaseMs),
    ],
  },
  {
    name: 'a denial extends no lease',
    guarantees: ['L1'],
    steps: [
      holding(),
      wait(5_000),
      checkout('b'),
      expect({ t: 'checkout' }, { as: 'second' }),
      reply('second', 'denied', {
        denial: { code: 'NO_SEATS', feature: 'compare', message: 'No seat is free.', requested: 1 },
      }),
      kill(1),
      result('b', 'NO_SEATS'),
      lostAfter(leaseMs - 5_000),
    ],
  },
  {
    name: 'a seat is not held after its lease, even if the client has not run since',
    guarantees: ['I3'],
    steps: [
      holding(),
      cutOff(1),
      jump({ monotonicMs: leaseMs + 1, wallMs: leaseMs + 1 }),
      holds('a', false),
      event('a', 'lost'),
    ],
  },
  {
    name: 'a seat is reported as lost once, and as resumed when a server is back',
    guarantees: ['L4'],
    steps: [
      holding(),
      kill(1),
      lostAfter(leaseMs),
      wait(10_000),
      resumes(2, [grant(1)]),
      start('leader2'),
      event('a', 'resumed', 30_000),
    ],
  },
  {
    name: 'a lost seat ends if the servers have reclaimed it',
    guarantees: ['L4'],
    steps: [holding(), kill(1), lostAfter(leaseMs), resumes(2, []), start('leader2'), ended('a', 'reclaimed', 30_000)],
  },
  ...clockSteps.map(([direction, wallMs]) => ({
    name: `a clock that is set ${direction} by 2 s suspends the seat until the next answer, without an event`,
    guarantees: ['L4'],
    steps: [
      holding(),
      answer(1, 'heartbeat', null),
      jump({ wallMs }),
      holds('a', false),
      expect({ t: 'heartbeat' }, { withinMs: heartbeatMs, as: 'beat' }),
      wait(200),
      holds('a', false),
      send(heartbeatAnswer('beat'), 'beat'),
      holds('a', true),
      wait(10_000),
    ],
  })),
  {
    name: 'after a sleep, the seat is reported as lost when no server has answered for 5 s',
    guarantees: ['L4'],
    steps: [
      holding(),
      cutOff(1),
      jump({ wallMs: 3_600_000 }),
      holds('a', false),
      expect({ t: 'heartbeat' }, { withinMs: heartbeatMs }),
      wait(4_700),
      event('a', 'lost', 600),
    ],
  },
  {
    name: 'clocks that diverge by less than a second change nothing',
    guarantees: ['L4'],
    steps: [holding(), jump({ wallMs: 900 }), holds('a', true), wait(20_000), jump({ wallMs: 900 }), holds('a', true)],
  },
  {
    name: 'a revoked seat is not held when its end is acknowledged',
    guarantees: ['L5'],
    steps: [
      holding(),
      send({ t: 'ending', grants: [{ grant: 'g1', reason: 'revoked' }] }, 'first'),
      expect({ t: 'acknowledge', seq: 2, grants: ['g1'] }),
      holds('a', false),
      ended('a', 'revoked'),
    ],
  },
  {
    name: 'an end is also taken from the answer to a heartbeat',
    guarantees: ['L5'],
    steps: [
      holding(),
      answer(1, 'heartbeat', heartbeatAnswer('it', { ending: [{ grant: 'g1', reason: 'idle' }] })),
      expect({ t: 'acknowledge', grants: ['g1'] }, { withinMs: heartbeatMs }),
      ended('a', 'idle'),
    ],
  },
  {
    name: 'a seat is not held when its checkin is sent',
    guarantees: ['L5'],
    steps: [holding(), checkin('a'), expect({ t: 'checkin', seq: 2, grant: 'g1' }), holds('a', false)],
  },
  {
    name: 'a seat is not held when the goodbye is sent',
    guarantees: ['L5', 'Q1'],
    steps: [holding(), call('close'), expect({ t: 'goodbye', session: '$first.session' }), holds('a', false)],
  },
  {
    name: 'a silent connection is not closed in order while the session may be bound to it',
    guarantees: ['L6'],
    steps: [
      holding(),
      cutOff(1),
      start('leader2'),
      expect({ t: 'resume', server: 2 }, { withinMs: 25_000 }),
      wait(30_000, { t: 'hangUp', orderly: true }),
      holds('a', true),
    ],
  },
  {
    name: 'a lease is extended as the servers say, by at most 10 minutes',
    guarantees: ['B3'],
    steps: [
      firstRequest(),
      granted('first', grant(1), { leaseExtensionMs: 3_600_000 }),
      kill(1),
      result('a', 'OK'),
      lostAfter(leaseMs + 600_000),
    ],
  },
  {
    name: 'heartbeats come every quarter of the plain lease while it is extended',
    guarantees: ['B3'],
    steps: [
      firstRequest(),
      answer(1, 'heartbeat', heartbeatAnswer('it', { leaseExtensionMs: 120_000 })),
      granted('first', grant(1), { leaseExtensionMs: 120_000 }),
      result('a', 'OK'),
      Array.from({ length: 4 }, () => expect({ t: 'heartbeat' }, { withinMs: leaseMs / 4 + 200 })),
    ],
  },
  {
    name: 'a resume ends the extension of a lease',
    guarantees: ['B3'],
    steps: [
      firstRequest(),
      granted('first', grant(1), { leaseExtensionMs: 120_000 }),
      result('a', 'OK'),
      resumes(2, [grant(1)]),
      start('leader2'),
      kill(1),
      expect({ t: 'resume', server: 2 }, { withinMs: failoverMs }),
      kill(2),
      lostAfter(leaseMs),
    ],
  },
];
