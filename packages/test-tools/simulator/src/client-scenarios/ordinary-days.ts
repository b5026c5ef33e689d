// A laptop changes networks, sleeps, meets a hotel's gateway, or has a wrong date for a while.
import { dayMs } from '@lic/runtime/internal/durations';
import { cutOff, grant, granted, heartbeatAnswer, holding, reply, resumes, start } from './servers.ts';
import {
  allowAllBut,
  answer,
  call,
  checkin,
  checkout,
  ended,
  event,
  expect,
  type Fields,
  holds,
  jump,
  listen,
  reset,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';
import { leaseMs, setup } from './values.ts';

const hello = { t: 'hello', server: 1 };
/** Half of a call's default wait, and a margin. */
const halfWaitMs = 5_300;
/** The silence that a client accepts when it gives seats back or has slept, and a margin. */
const shortSilenceMs = 1_300;
/** The longest time between two dials of a client that is lost, and a margin. */
const lostRedialMs = 10_300;

/** The open connection goes silent. A new one works, and its resume lists these grants. */
const roam = (...grants: readonly ReturnType<typeof grant>[]): Steps => [
  answer(1, 'heartbeat', null),
  resumes(1, grants),
];

const grantedAgain = (seq: number): Steps => granted('again', grant(seq, { checkoutSeq: '$again.seq' }), { epoch: 2 });

/** What a network without a way to the servers does with new connections. */
const deadEnds = [
  ['refuses connections', 'refuse'],
  ['drops packets', 'ignore'],
  ['accepts connections and stays silent', 'accept'],
] as const;

/** These dials outlast the timeout of an accepted one, which must not delay those of other addresses. */
const steadyDials = (server: number): Steps =>
  Array.from({ length: 8 }, () => expect({ t: 'dial', server }, { withinMs: lostRedialMs }));

const lostScenarios = deadEnds.map(
  ([what, mode]): Scenario => ({
    name: `a client that is lost dials every 10 s, on a network that ${what}`,
    guarantees: ['L4', 'D3'],
    steps: [
      holding('busy1'),
      [1, 2, 3].map((server) => listen(server, mode)),
      answer(1, 'hello', null),
      answer(1, 'heartbeat', null),
      reset(1),
      event('a', 'lost', leaseMs + 1_000),
      wait(2 * leaseMs),
      steadyDials(3),
      wait(0),
      steadyDials(1),
      resumes(1, [grant(1)]),
      start('busy1'),
      event('a', 'resumed', lostRedialMs),
    ],
  }),
);

/** What a product does just after its network works again, and the message that shows it. */
const firstCalls = [
  ['a close', call('close'), 'goodbye'],
  ['a checkin', checkin('a'), 'checkin'],
  ['a checkout', checkout('b'), 'checkout'],
] as const;

const swallowedDialScenarios = firstCalls.map(
  ([what, step, t]): Scenario => ({
    name: `${what} replaces the dials that a dead network has swallowed`,
    guarantees: ['F4', 'D2'],
    steps: [
      holding(),
      [1, 2, 3].map((server) => listen(server, 'ignore')),
      reset(1),
      expect({ t: 'dial', server: 1 }, { withinMs: 15_000 }),
      wait(1_200),
      resumes(1, [grant(1)]),
      listen(1, 'accept'),
      step,
      expect({ t, epoch: 2 }, { withinMs: 500 }),
    ],
  }),
);

/** The leader goes silent during a checkout, and the client asks the second server about it. */
const askSecond = (welcome: 'follower2' | 'candidate2'): Steps => [
  holding('distant1'),
  cutOff(1),
  start(welcome),
  checkout('b'),
  expect({ t: 'hello', server: 2 }, { withinMs: halfWaitMs }),
];

/** A holder's connection ends, and a gateway accepts its dials of all addresses in silence. */
const behindSilentGateway: Steps = [
  holding(),
  [1, 2, 3].map((server) => listen(server, 'accept')),
  answer(1, 'hello', null),
  reset(1),
];

const denial = { code: 'NO_SEATS', feature: 'compare', message: 'No seat is free.', requested: 1 };
const noSeats = { epoch: 2, denial };
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 3, position: 1, untilMs: setup.wallMs + dayMs };

/**
 * The checkout `b` fails on a silent connection. Its request is completed when the network works again, and takes the
 * last seat ahead of the checkout `c`, which is the request `next`.
 */
const overtaken = (fields: Fields = {}): Steps => [
  holding('distant1'),
  roam(grant(1)),
  [1, 2, 3].map((server) => listen(server, 'refuse')),
  checkout('b'),
  result('b', 'NO_SERVER', 2 * halfWaitMs),
  listen(1, 'accept'),
  checkout('c', fields),
  expect({ t: 'checkout', seq: 2, epoch: 2 }, { withinMs: halfWaitMs, as: 'failed' }),
  expect({ t: 'checkout', seq: 3, epoch: 2 }, { as: 'next' }),
  granted('failed', grant(2), { epoch: 2 }),
];

/** The servers deny `c`. The client gives the seat back, and repeats `c` as the request `again`. */
const displaced: Steps = [
  overtaken(),
  reply('next', 'denied', noSeats),
  expect({ t: 'checkin', seq: 4, grant: 'g2' }, { as: 'back' }),
  reply('back', 'done', { epoch: 2 }),
  expect({ t: 'checkout', seq: 5 }, { as: 'again' }),
];

export const ordinaryDayScenarios: readonly Scenario[] = [
  ...swallowedDialScenarios,
  {
    name: 'a checkout outlasts a silent connection',
    guarantees: ['F4'],
    steps: [
      holding('distant1'),
      roam(grant(1)),
      checkout('b'),
      expect({ t: 'checkout', seq: 2 }),
      expect(hello, { withinMs: halfWaitMs }),
      expect({ t: 'checkout', seq: 2, epoch: 2 }, { as: 'again' }),
      grantedAgain(2),
      result('b', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a checkout outlasts a silent connection that holds nothing',
    guarantees: ['F4'],
    steps: [
      holding('distant1'),
      checkin('a'),
      expect({ t: 'checkin' }, { as: 'back' }),
      reply('back', 'done'),
      wait(1_000),
      roam(),
      checkout('b'),
      expect({ t: 'checkout' }),
      expect({ t: 'checkout' }, { withinMs: halfWaitMs, as: 'again' }),
      grantedAgain(3),
      result('b', 'OK'),
    ],
  },
  {
    name: 'a checkout gets the last seat, which a failed checkout has taken ahead of it',
    guarantees: ['F4'],
    steps: [displaced, grantedAgain(5), result('c', 'OK')],
  },
  {
    name: 'a checkout that a failed one has displaced is repeated only once',
    guarantees: ['F4'],
    steps: [displaced, reply('again', 'denied', noSeats), result('c', 'NO_SEATS')],
  },
  {
    name: 'a displaced checkout that was queued is not repeated after a denial',
    guarantees: ['F4'],
    steps: [
      overtaken({ waitMs: leaseMs }),
      reply('next', 'queued', { epoch: 2, place }),
      send({ t: 'denied', seq: 3, ...noSeats }, 'next'),
      result('c', 'NO_SEATS'),
    ],
  },
  {
    name: 'a call is not delayed by the doubled pause behind a silent gateway',
    guarantees: ['F4', 'D1'],
    steps: [
      holding(),
      answer(1, 'hello', null),
      reset(1),
      Array.from({ length: 3 }, () => expect(hello, { withinMs: leaseMs })),
      allowAllBut(300),
      start('leader1'),
      resumes(1, [grant(1)]),
      checkout('b'),
      expect({ t: 'checkout', epoch: 2 }, { withinMs: halfWaitMs, as: 'again' }),
      grantedAgain(2),
      result('b', 'OK'),
    ],
  },
  {
    name: 'a call dials again soon when a silent gateway has accepted all addresses',
    guarantees: ['F4', 'D1'],
    steps: [
      behindSilentGateway,
      Array.from({ length: 3 }, () => expect({ t: 'hello' }, { withinMs: leaseMs })),
      wait(300),
      checkout('b'),
      expect({ t: 'hello' }, { withinMs: halfWaitMs }),
    ],
  },
  {
    name: 'a holder keeps its seat when it leaves a silent gateway before the lease ends',
    guarantees: ['F4', 'L4'],
    steps: [
      behindSilentGateway,
      wait(leaseMs - 18_000),
      start('leader1'),
      resumes(1, [grant(1)]),
      expect({ t: 'resume' }, { withinMs: 15_000 }),
      wait(10_000),
      holds('a', true),
    ],
  },
  {
    name: 'a call is not delayed by the backoff beside a silent connection',
    guarantees: ['D1'],
    steps: [
      holding('distant1'),
      answer(1, 'heartbeat', null),
      [1, 2, 3].map((server) => listen(server, 'refuse')),
      allowAllBut(2 * leaseMs),
      expect({ t: 'dial', server: 1 }, { withinMs: lostRedialMs }),
      allowAllBut(300),
      checkout('b'),
      expect({ t: 'dial', server: 1 }, { withinMs: 500 }),
    ],
  },
  {
    name: 'a call whose only connection is silent blames no quorum',
    guarantees: ['D4'],
    steps: [
      holding('distant1'),
      answer(1, 'heartbeat', null),
      [1, 2, 3].map((server) => listen(server, 'refuse')),
      checkout('b'),
      result('b', 'NO_SERVER', 2 * halfWaitMs),
    ],
  },
  {
    name: 'a call blames no quorum for a quiet standby beside a silent leader',
    guarantees: ['D4'],
    steps: [askSecond('follower2'), cutOff(2), result('b', 'NO_SERVER', 2 * halfWaitMs)],
  },
  {
    name: 'a call blames the quorum for a candidate beside a silent leader',
    guarantees: ['D4', 'F1'],
    steps: [askSecond('candidate2'), result('b', 'NO_QUORUM', 2 * halfWaitMs)],
  },
  {
    name: 'a checkin is repeated on a new connection after a second of silence',
    guarantees: ['F4'],
    steps: [
      holding('busy1'),
      roam(grant(1)),
      checkin('a'),
      expect({ t: 'checkin', epoch: 1 }),
      expect({ t: 'checkin', epoch: 2 }, { withinMs: shortSilenceMs }),
    ],
  },
  {
    name: 'an acknowledgement on a silent connection does not wait for its turn in a crowd',
    guarantees: ['L5', 'D2'],
    steps: [
      holding('spread1'),
      roam(grant(1, { state: 'ending', ending: { reason: 'removed' } })),
      send({ t: 'ending', grants: [{ grant: 'g1', reason: 'removed' }] }, 'first'),
      expect({ t: 'acknowledge', epoch: 1 }),
      ended('a', 'removed'),
      expect({ t: 'acknowledge', epoch: 2 }, { withinMs: shortSilenceMs }),
    ],
  },
  {
    name: 'a close says goodbye on a new connection after a second of silence',
    guarantees: ['F4', 'D2'],
    steps: [
      holding('busy1'),
      roam(grant(1)),
      call('close'),
      expect({ t: 'goodbye', epoch: 1 }),
      expect({ t: 'goodbye', epoch: 2 }, { withinMs: shortSilenceMs }),
    ],
  },
  {
    name: 'a close whose connection is silent waits for a slow new one',
    guarantees: ['F4'],
    steps: [
      holding('distant1'),
      roam(grant(1)),
      answer(1, 'hello', null),
      call('close'),
      expect(hello, { withinMs: shortSilenceMs, as: 'slow' }),
      allowAllBut(2_500),
      send('$distant1', 'slow'),
      expect({ t: 'goodbye', epoch: 2 }),
    ],
  },
  {
    name: 'a close connects at once, while other clients spread their return',
    guarantees: ['B4'],
    steps: [
      holding('busy1'),
      resumes(1, [grant(1)]),
      reset(1),
      call('close'),
      expect({ t: 'goodbye', epoch: 2 }, { withinMs: 500 }),
    ],
  },
  {
    name: 'a reading that notices a sleep causes a heartbeat, and a new network causes no loss',
    guarantees: ['L4'],
    steps: [
      holding('busy1'),
      wait(1_000),
      roam(grant(1)),
      jump({ wallMs: 120_000 }),
      holds('a', false),
      expect({ t: 'heartbeat' }),
      expect({ t: 'resume' }, { withinMs: shortSilenceMs }),
      answer(1, 'heartbeat', heartbeatAnswer('it')),
      holds('a', true),
      wait(leaseMs),
    ],
  },
  {
    name: 'a client that wakes without a connection dials at once',
    guarantees: ['L4'],
    steps: [
      holding('busy1'),
      [1, 2, 3].map((server) => listen(server, 'refuse')),
      reset(1),
      wait(leaseMs - 5_000),
      resumes(1, [grant(1)]),
      listen(1, 'accept'),
      jump({ wallMs: 120_000 }),
      holds('a', false),
      expect({ t: 'resume' }, { withinMs: 500 }),
      holds('a', true),
    ],
  },
  ...lostScenarios,
  {
    name: 'a client that is lost dials every 10 s, beside a quiet connection to a server without control',
    guarantees: ['L4', 'D3'],
    steps: [
      holding('busy1'),
      start('isolated1'),
      reset(1),
      event('a', 'lost', leaseMs + 1_000),
      wait(leaseMs),
      Array.from({ length: 4 }, () => expect({ t: 'dial', server: 1 }, { withinMs: lostRedialMs })),
      // The network has changed, so no open connection reports that the server is in control again.
      resumes(1, [grant(1)]),
      start('busy1'),
      event('a', 'resumed', lostRedialMs),
    ],
  },
  {
    name: 'a wrong date leaves no trace once it is corrected',
    guarantees: ['C1'],
    steps: [
      holding(),
      jump({ wallMs: 7 * 365 * dayMs }),
      holds('a', false),
      wait(1_000),
      holds('a', true),
      jump({ wallMs: -7 * 365 * dayMs }),
      holds('a', false),
      wait(1_000),
      checkout('b', { feature: 'draft' }),
      expect({ t: 'checkout' }, { as: 'second' }),
      granted('second', grant(2, { feature: 'draft' })),
      result('b', 'OK'),
      wait(20_000),
      holds('b', true),
    ],
  },
];
