import {
  error,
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
  allowAllBut,
  answer,
  call,
  checkout,
  ended,
  expect,
  holds,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';
import { setup } from './values.ts';

const storeFull = {
  message: "The vendor's storage for hosted seats is full, so seats can't be checked out or in.",
  retryable: true,
  details: { reason: 'STORE_FULL' },
};
const solve = { feature: 'solve' };
const denial = { code: 'NO_SEATS', feature: 'compare', message: 'No seat is free.', requested: 1 };
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 1, position: 3, untilMs: setup.wallMs + 300_000 };

/** The numbers of so many requests after the session's first. */
const laterSeqs = (length: number): number[] => Array.from({ length }, (_, at) => at + 2);

/** Checkouts that are all sent before one is answered. The call `c2` is the request `r2`. */
const inFlight = (count: number): Steps => [
  laterSeqs(count).map((seq) => checkout(`c${seq}`, solve)),
  laterSeqs(count).map((seq) => expect({ t: 'checkout', seq, awaited: 2, epoch: 1 }, { as: `r${seq}` })),
];

const grantedTo = (seq: number, epoch = 1): Steps => [
  granted(`r${seq}`, grant(seq, solve), { epoch }),
  result(`c${seq}`, 'OK'),
];

const secondGranted = { t: 'granted', seq: 2, epoch: 1, grant: grant(2, solve), licenseHash: '$licenseHash' };

const queued: Steps = [
  start('leader1'),
  checkout('a', { waitMs: 300_000 }),
  expect({ t: 'checkout' }, { as: 'first' }),
  reply('first', 'queued', { place }),
];

export const requestScenarios: readonly Scenario[] = [
  {
    name: 'a checkout has the fields that the product gave, with its release date',
    guarantees: ['C1'],
    steps: [
      firstRequest({ feature: 'mesh', version: '11.0', count: 2, releasedAt: '2026-06-01' }),
      granted('first', grant(1, { feature: 'mesh', count: 2 })),
      result('a', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a question about processes leaves the checkout pending',
    guarantees: ['L11'],
    steps: [
      firstRequest(),
      send({ t: 'checkProcesses', number: 1, ids: [2 ** 31 - 1] }, 'first'),
      wait(100, { t: 'hangUp' }),
      granted('first', grant(1)),
      result('a', 'OK'),
    ],
  },
  {
    name: 'nothing else is sent until the first request is answered',
    guarantees: ['Q1'],
    steps: [
      firstRequest(),
      checkout('b'),
      wait(200, { t: 'checkout' }),
      granted('first', grant(1)),
      result('a', 'OK'),
      expect({ t: 'checkout', session: '$first.session', seq: 2, epoch: 1, opening: null }),
    ],
  },
  {
    name: 'a request that is refused before the log leaves no gap in the numbers',
    guarantees: ['I5'],
    steps: [
      firstRequest(),
      granted('first', grant(1)),
      result('a', 'OK'),
      inFlight(1),
      send({ t: 'error', id: '$r2.id', code: 'BAD_MESSAGE', message: 'Unknown field.', retryable: false }, 'r2'),
      expect({ t: 'result', call: 'c2' }),
      checkout('b', solve),
      expect({ session: '$first.session', seq: 2 }),
    ],
  },
  {
    name: 'a first request that is denied begins no session',
    guarantees: ['Q1'],
    steps: [
      firstRequest(),
      reply('first', 'denied', { epoch: 0, denial }),
      result('a', 'NO_SEATS'),
      answer(1, 'checkout', {
        t: 'granted',
        id: '$it.id',
        seq: 1,
        epoch: 1,
        grant: grant(1),
        licenseHash: '$licenseHash',
      }),
      checkout('b'),
      result('b', 'OK'),
      wait(0, { session: '$first.session' }),
    ],
  },
  {
    name: 'twenty requests are in flight together, and are answered in any order',
    guarantees: ['I5'],
    steps: [
      holding(),
      inFlight(20),
      laterSeqs(20)
        .toReversed()
        .map((seq) => grantedTo(seq)),
    ],
  },
  {
    name: 'a request names the oldest one that has no answer',
    guarantees: ['I5'],
    steps: [
      holding(),
      inFlight(3),
      grantedTo(2),
      grantedTo(4),
      checkout('b'),
      expect({ t: 'checkout', seq: 5, awaited: 3 }),
    ],
  },
  {
    name: 'the first request is repeated at the next leader, without a resume',
    guarantees: ['I5'],
    steps: [
      firstRequest(),
      start('leader2'),
      kill(1),
      expect(
        {
          t: 'checkout',
          server: 2,
          session: '$first.session',
          opening: '$first.opening',
          seq: 1,
          epoch: 0,
          attempt: 2,
        },
        { withinMs: failoverMs, as: 'repeat' },
      ),
      granted('repeat', grant(1), { epoch: 2 }),
      result('a', 'OK'),
      wait(1_000, { t: 'resume' }, { t: 'checkout' }),
    ],
  },
  {
    name: 'after a failover, the unanswered requests are repeated under their numbers',
    guarantees: ['I5', 'I6'],
    steps: [
      holding(),
      inFlight(4),
      grantedTo(2),
      resumes(2, [grant(1), grant(2, solve)]),
      start('leader2'),
      kill(1),
      expect({ t: 'resume', server: 2 }, { withinMs: failoverMs }),
      [3, 4, 5].map((seq) => expect({ t: 'checkout', server: 2, seq, epoch: 2, attempt: 2 }, { as: `r${seq}` })),
      [3, 4, 5].map((seq) => grantedTo(seq, 2)),
      wait(1_000, { t: 'checkout' }, { t: 'checkin' }),
    ],
  },
  {
    name: 'a checkout whose answer was lost gets its grant once',
    guarantees: ['I5'],
    steps: [
      holding(),
      inFlight(1),
      resumes(2, [grant(1), grant(2, solve)]),
      answer(2, 'checkout', {
        t: 'granted',
        id: '$it.id',
        seq: 2,
        epoch: 2,
        grant: grant(2, solve),
        licenseHash: '$licenseHash',
      }),
      start('leader2'),
      kill(1),
      result('c2', 'OK', failoverMs),
      wait(1_000, { seq: 3 }),
      holds('c2', true),
    ],
  },
  {
    name: 'a request that a busy server has postponed is repeated, with the one that came too early',
    guarantees: ['I5'],
    steps: [
      holding(),
      inFlight(2),
      send(error('r2', 'BUSY', { retryable: true }), 'r2'),
      send(error('r3', 'REFUSED'), 'r3'),
      [2, 3].map((seq) => [
        expect({ t: 'checkout', seq, attempt: 2 }, { withinMs: 2_000, as: `r${seq}` }),
        grantedTo(seq),
      ]),
    ],
  },
  // The lease and a client's jitter decide whether a heartbeat's answer is the last message before the call gives up.
  ...[3_600, 5_000].map((leaseMs) => ({
    name: `a call names the server's full disk, although heartbeats renew a lease of ${leaseMs} ms`,
    guarantees: ['I5'],
    steps: [
      firstRequest(),
      answer(1, 'heartbeat', null),
      resumes(1, [grant(1, { leaseMs })]),
      granted('first', grant(1, { leaseMs })),
      result('a', 'OK'),
      answer(1, 'checkout', error('it', 'BUSY', storeFull)),
      checkout('b'),
      // A heartbeat has to be confirmed, so its answer follows the refusal of a request that was sent with it.
      Array.from({ length: 12 }, () => [
        expect({ t: 'heartbeat' }, { withinMs: leaseMs, as: 'beat' }),
        send(heartbeatAnswer('beat', { leaseMs }), 'beat'),
      ]),
      answer(1, 'heartbeat', heartbeatAnswer('it', { leaseMs })),
      expect({ t: 'result', call: 'b', says: [storeFull.message] }, { withinMs: 31_000 }),
    ],
  })),
  {
    name: 'a consumption is repeated under its id',
    guarantees: ['I5'],
    steps: [
      start('leader1'),
      call('consume', { as: 'a', feature: 'render', count: 3 }),
      expect({ t: 'consume', count: 3 }, { as: 'first' }),
      start('leader2'),
      kill(1),
      expect(
        { t: 'consume', server: 2, seq: 1, consumption: '$first.consumption' },
        { withinMs: failoverMs, as: 'repeat' },
      ),
      reply('repeat', 'consumed', {
        consumption: { feature: 'render', version: '12.0', count: 3, left: 1 },
        licenseHash: '$licenseHash',
      }),
      result('a', 'OK'),
    ],
  },
  {
    name: 'a client whose session was taken over by a copy holds nothing',
    guarantees: ['Q2'],
    steps: [
      holding(),
      answer(1, 'heartbeat', { t: 'heartbeatRefused', number: '$it.number', code: 'SUPERSEDED' }),
      answer(1, 'resume', error('it', 'SUPERSEDED')),
      ended('a', 'superseded', 17_000),
    ],
  },
  {
    name: 'on a new connection, nothing is sent until the session is resumed',
    guarantees: ['Q2'],
    steps: [
      holding(),
      start('leader2'),
      kill(1),
      checkout('b'),
      expect({ t: 'resume', server: 2 }, { withinMs: failoverMs }),
      wait(200, { t: 'checkout' }, { t: 'heartbeat' }),
    ],
  },
  {
    name: 'a queued checkout sends heartbeats, and keeps its place through a failover',
    guarantees: ['Q3', 'I6'],
    steps: [
      queued,
      expect({ t: 'heartbeat' }),
      wait(100_000),
      resumes(2, [], { queue: [place] }),
      start('leader2'),
      kill(1),
      expect({ t: 'resume', server: 2 }, { withinMs: failoverMs, as: 'resume' }),
      wait(100_000, { seq: 2 }),
      send({ t: 'granted', seq: 1, epoch: 2, grant: grant(1), licenseHash: '$licenseHash' }, 'resume'),
      result('a', 'OK'),
      holds('a', true),
    ],
  },
  {
    name: 'a queued checkout takes the grant that it got while it was disconnected',
    guarantees: ['Q3'],
    steps: [queued, resumes(2, [grant(1)]), start('leader2'), kill(1), result('a', 'OK', failoverMs), holds('a', true)],
  },
  {
    name: 'a listed grant whose feature is not open is kept if it is held, and given back otherwise',
    guarantees: ['I3'],
    steps: [
      holding(),
      checkout('b', { ...solve, waitMs: 300_000 }),
      expect({ t: 'checkout', seq: 2 }, { as: 'r2' }),
      reply('r2', 'queued', { place: { ...place, ...solve, checkoutSeq: 2 } }),
      wait(1_000),
      resumes(2, [grant(1, { notOpen: true }), grant(2, { ...solve, notOpen: true })]),
      start('leader2'),
      kill(1),
      expect({ t: 'checkin', server: 2, seq: 3, grant: 'g2' }, { withinMs: failoverMs, as: 'r3' }),
      reply('r3', 'done', { epoch: 2 }),
      expect({ t: 'checkout', server: 2, seq: 4, ...solve }, { as: 'r4' }),
      allowAllBut(0, { t: 'result' }),
      granted('r4', grant(4, solve), { epoch: 2 }),
      result('b', 'OK'),
      allowAllBut(1_000, { t: 'checkin' }),
      holds('a', true),
    ],
  },
  ...Object.entries({
    queued: reply('r2', 'queued', { place: { ...place, ...solve, checkoutSeq: 2 } }),
    BUSY: send(error('r2', 'BUSY', { retryable: true, details: { reason: 'OUTDATED' } }), 'r2'),
  }).map(([name, late]) => ({
    name: `a queued checkout keeps a grant that overtakes the answer ${name}`,
    guarantees: ['Q3'],
    steps: [
      holding(),
      checkout('b', { ...solve, waitMs: 300_000 }),
      expect({ t: 'checkout', seq: 2 }, { as: 'r2' }),
      resumes(1, [grant(1), grant(2, solve)]),
      answer(1, 'checkout', { ...secondGranted, id: '$it.id' }),
      send(secondGranted, 'r2'),
      late,
      result('b', 'OK', failoverMs),
      wait(1_000, { t: 'checkin' }),
      holds('b', true),
    ],
  })),
  {
    name: "a booking's key is sent with each copy of a checkout",
    guarantees: ['L9'],
    steps: [
      start('leader1'),
      checkout('a'),
      expect({ t: 'checkout', server: 1, booking: setup.booking }),
      start('leader2'),
      kill(1),
      expect({ t: 'checkout', server: 2, booking: setup.booking }, { withinMs: failoverMs }),
    ],
  },
];

export const schedulerScenarios: readonly Scenario[] = [
  {
    name: 'a client that has booked 3 of 4 seats can check them out',
    guarantees: ['L9', 'C1'],
    steps: [
      start('leader1'),
      call('book', { as: 'booking', feature: 'compare', count: 3 }),
      expect({ t: 'checkout', count: 3, booking: null }, { as: 'first' }),
      granted('first', grant(1, { count: 3 })),
      result('booking', 'OK'),
      checkout('a', { count: 3 }),
      expect({ t: 'checkout', booking: setup.booking }, { as: 'second' }),
      granted('second', grant(2, { count: 3 })),
      result('a', 'OK'),
    ],
  },
];
