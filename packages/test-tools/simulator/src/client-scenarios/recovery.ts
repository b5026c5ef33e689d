// Guarantee M5 Recovery: what a client does while a feature waits to open.
import { error, grant, granted, holding, kill, reply, resumes, start } from './servers.ts';
import {
  allowAllBut,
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
  wait,
} from './steps.ts';
import { leaseMs } from './values.ts';

const solve = { feature: 'solve' };
const notOpen = { notOpen: true };
const withheld = error('it', 'BUSY', { retryable: true, details: { reason: 'NOT_OPEN_YET' } });
/** Some clients pause all requests for up to a second after `BUSY`. */
const pauseMs = 1_200;

/** The seat `a` ends, and is checked in at the recovered server. */
const givenBack: Steps = [
  ended('a', 'reclaimed', 30_000),
  expect({ t: 'checkin', server: 2, grant: 'g1' }),
  allowAllBut(0, { t: 'event', event: 'resumed' }),
];

export const recoveryScenarios: readonly Scenario[] = [
  {
    name: 'a lost seat is given back if its feature is not open',
    guarantees: ['I3', 'L4'],
    steps: [
      holding(),
      kill(1),
      event('a', 'lost', leaseMs + 1_000),
      resumes(2, [grant(1, notOpen)]),
      start('leader2'),
      givenBack,
    ],
  },
  {
    name: 'after a sleep, a seat is given back if its feature is not open',
    guarantees: ['I3', 'L4'],
    steps: [
      holding(),
      kill(1),
      jump({ wallMs: 3_600_000 }),
      event('a', 'lost', 30_000),
      resumes(2, [grant(1, notOpen)]),
      start('leader2'),
      givenBack,
    ],
  },
  {
    name: 'of two seats whose features are not open, the one whose lease still runs is kept',
    guarantees: ['I3', 'L4'],
    steps: [
      holding(),
      checkout('b', solve),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      granted('second', grant(2, { ...solve, leaseMs: 3 * leaseMs })),
      result('b', 'OK'),
      kill(1),
      event('a', 'lost', leaseMs + 1_000),
      resumes(2, [grant(1, notOpen), grant(2, { ...solve, ...notOpen, leaseMs: 3 * leaseMs })]),
      answer(2, 'checkin', { t: 'done', id: '$it.id', seq: '$it.seq', epoch: 2 }),
      start('leader2'),
      givenBack,
      wait(3 * leaseMs, { t: 'checkin' }),
      holds('b', true),
    ],
  },
  {
    name: 'an abandoned request whose answer is withheld does not block later requests',
    guarantees: ['I5'],
    steps: [
      holding('distant1'),
      answer(1, 'consume', withheld),
      answer(1, 'checkin', { t: 'done', id: '$it.id', seq: '$it.seq', epoch: 1 }),
      answer(1, 'checkout', {
        t: 'granted',
        id: '$it.id',
        seq: '$it.seq',
        epoch: 1,
        grant: grant(4, solve),
        licenseHash: '$licenseHash',
      }),
      call('consume', { as: 'units', feature: 'render', count: 1 }),
      expect({ t: 'result', call: 'units' }, { withinMs: 40_000 }),
      checkin('a'),
      expect({ t: 'checkin', seq: 3, awaited: 2 }, { withinMs: pauseMs }),
      checkout('b', solve),
      result('b', 'OK', pauseMs),
      wait(10_000, { t: 'return' }),
      answer(1, 'consume', null),
      expect({ t: 'consume', seq: 2 }, { withinMs: 30_000, as: 'last' }),
      reply('last', 'consumed', {
        consumption: { feature: 'render', version: '12.0', count: 1, left: 1 },
        licenseHash: '$licenseHash',
      }),
      expect({ t: 'return', borrow: '$last.consumption' }, { withinMs: pauseMs }),
    ],
  },
];
