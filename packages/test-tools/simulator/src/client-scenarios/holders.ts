// A service says whom each request is for.
import { failoverMs, firstRequest, grant, granted, holding, kill, reply, resumes, start } from './servers.ts';
import { call, checkout, event, expect, type Fields, result, type Scenario, type Steps, send, wait } from './steps.ts';
import { leaseMs, setup } from './values.ts';

const holder = { user: 'bob', project: 'apollo', label: 'trace-1' };
const noHolder = { user: null, project: null, label: null };
const place = { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 1, position: 1, untilMs: setup.wallMs + 300_000 };
const anyRequest = [{ t: 'checkout' }, { t: 'consume' }, { t: 'acknowledge' }];

const consume = (as: string, fields: Fields): Steps => call('consume', { as, feature: 'render', count: 1, ...fields });

const needsUpgrade = (name: string): Steps =>
  expect({ t: 'result', call: name, code: 'UPGRADE_REQUIRED', says: ['upgrade the servers', 'finalize the upgrade'] });

/** The server grants the checkout `c1`, `c2` and so on of a named seat, and the call ends with `code`. */
const namedSeat = (seq: number, fields: Fields, code: string): Steps => [
  checkout(`c${seq}`, { feature: 'plan', ...fields }),
  expect({ t: 'checkout', seq }, { as: 'request' }),
  granted('request', grant(seq, { feature: 'plan', share: `s${seq}` }), { licenseHash: '$namedHash' }),
  result(`c${seq}`, code),
];

export const holderScenarios: readonly Scenario[] = [
  {
    name: 'a checkout and a consumption have their own user, project and label',
    guarantees: [],
    steps: [
      firstRequest(holder, 'service1'),
      granted('first', grant(1)),
      result('a', 'OK'),
      consume('b', holder),
      expect({ t: 'consume', seq: 2, ...holder }),
      checkout('c', { label: '' }),
      expect({ t: 'checkout', seq: 3, ...noHolder }),
    ],
  },
  {
    name: 'a repeated checkout keeps its holder',
    guarantees: ['I5'],
    steps: [
      firstRequest(holder, 'service1'),
      kill(1),
      start('service2'),
      expect({ t: 'checkout', server: 2, seq: 1, attempt: 2, ...holder }, { withinMs: failoverMs }),
    ],
  },
  {
    name: 'a checkout that queues again keeps its holder',
    guarantees: ['Q3'],
    steps: [
      start('service1'),
      checkout('a', { waitMs: 300_000, ...holder }),
      expect({ t: 'checkout' }, { as: 'first' }),
      reply('first', 'queued', { place }),
      wait(100),
      kill(1),
      resumes(2, []),
      start('service2'),
      expect({ t: 'checkout', server: 2, seq: 2, ...holder }, { withinMs: failoverMs }),
    ],
  },
  {
    name: 'a first request with a user or project fails at a server without holderFields, and uses no number',
    guarantees: ['I5'],
    steps: [
      start('leader1'),
      checkout('a', { user: 'bob' }),
      needsUpgrade('a'),
      consume('b', { project: 'apollo' }),
      needsUpgrade('b'),
      wait(5_000, ...anyRequest, { t: 'resume' }),
      checkout('c'),
      expect({ t: 'checkout', seq: 1, epoch: 0, attempt: 1 }, { as: 'first' }),
      granted('first', grant(1)),
      result('c', 'OK'),
    ],
  },
  {
    name: 'a server without holderFields gets no label, and the session continues after a refused user',
    guarantees: ['I5'],
    steps: [
      holding(),
      checkout('b', holder),
      needsUpgrade('b'),
      wait(1_000, ...anyRequest, { t: 'resume' }, { t: 'hangUp' }),
      checkout('c', { label: 'trace-1' }),
      expect({ t: 'checkout', session: '$first.session', seq: 2, ...noHolder }),
      consume('d', { label: 'trace-2' }),
      expect({ t: 'consume', seq: 3, ...noHolder }),
    ],
  },
  {
    name: 'a connected client learns of a finalized upgrade',
    guarantees: [],
    steps: [
      holding(),
      send({ t: 'control', state: 'in-control', term: 1, control: '$server1', holderFields: true }, 'first'),
      wait(10),
      checkout('b', holder),
      expect({ t: 'checkout', link: '$first.link', seq: 2, ...holder }),
    ],
  },
  {
    name: 'each user takes a named seat, and requests without a user are counted apart',
    guarantees: ['C1'],
    steps: [
      start('named1'),
      namedSeat(1, { user: 'bob' }, 'OK'),
      namedSeat(2, { user: 'cy' }, 'OK'),
      namedSeat(3, { user: 'EXAMPLE\\Bob' }, 'OK'),
      namedSeat(4, {}, 'OK'),
      namedSeat(5, { user: 'dee' }, 'NOT_COVERED'),
      expect({ t: 'checkin', grant: 'g5' }),
    ],
  },
];

/** For a client with the option `retake`. */
export const retakenHolderScenario: Scenario = {
  name: 'a seat is taken again for the same holder',
  guarantees: ['L4'],
  steps: [
    firstRequest(holder, 'service1'),
    granted('first', grant(1)),
    result('a', 'OK'),
    wait(0),
    kill(1),
    event('a', 'lost', leaseMs + 1_000),
    resumes(2, []),
    start('service2'),
    expect({ t: 'checkout', server: 2, ...holder }, { withinMs: 30_000 }),
  ],
};
