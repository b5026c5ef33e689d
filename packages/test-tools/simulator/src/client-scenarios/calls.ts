import { firstRequest, grant, granted, heartbeatAnswer, holding, kill, reply, resumes, start } from './servers.ts';
import {
  answer,
  call,
  checkin,
  ended,
  event,
  expect,
  holds,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';
import { leaseMs, setup } from './values.ts';

const retryMs = 10_000;
const anyCheckout = { t: 'checkout' };

const report = {
  quorum: true,
  stale: false,
  degraded: false,
  open: true,
  inControl: 1,
  term: 1,
  sessions: 0,
  licenseHash: '$licenseHash',
  licenseTime: new Date(setup.wallMs).toISOString(),
  stateHash: null,
  hashIndex: null,
  servers: [],
  pools: [],
  grants: [],
  grantsCut: false,
  notices: [],
  noticeDetails: [],
};

/** The seat `a` is lost and reclaimed. The client's new checkout is named `again`. */
const reclaimed: Steps = [
  firstRequest({ count: 2, version: '11.0' }),
  granted('first', grant(1, { count: 2 })),
  result('a', 'OK'),
  wait(0),
  kill(1),
  event('a', 'lost', leaseMs + 1_000),
  resumes(2, []),
  start('leader2'),
  expect({ t: 'checkout', feature: 'compare', count: 2, version: '11.0' }, { as: 'again', withinMs: 30_000 }),
  holds('a', false),
];

const grantedAgain = granted('again', grant(2, { count: 2, checkoutSeq: '$again.seq' }), { epoch: 2 });

const denied = (code: string): Steps =>
  reply('again', 'denied', { epoch: 2, denial: { code, feature: 'compare', message: 'Denied.', requested: 2 } });

/** The rules of docs/reference/client-calls.md. The client has the option `retake`. */
export const callScenarios: readonly Scenario[] = [
  {
    name: 'a lost seat whose feature is not open is given back, and taken again once the feature opens',
    guarantees: ['I3', 'L4'],
    steps: [
      holding(),
      kill(1),
      event('a', 'lost', leaseMs + 1_000),
      resumes(2, [grant(1, { notOpen: true })]),
      answer(2, 'checkin', { t: 'done', id: '$it.id', seq: '$it.seq', epoch: 2 }),
      start('leader2'),
      expect({ t: 'checkin', grant: 'g1' }, { withinMs: 30_000 }),
      expect(anyCheckout, { as: 'again' }),
      denied('NOT_OPEN_YET'),
      wait(retryMs - 1_000),
      holds('a', false),
      expect(anyCheckout, { as: 'again', withinMs: retryMs }),
      granted('again', grant(2, { checkoutSeq: '$again.seq' }), { epoch: 2 }),
      event('a', 'resumed'),
    ],
  },
  {
    name: 'the features come from the verified license, without a checkout',
    guarantees: [],
    steps: [
      start('leader1'),
      answer(1, 'status', { t: 'statusAnswer', id: '$it.id', report }),
      call('features', { as: 'list' }),
      expect({
        t: 'result',
        call: 'list',
        features: ['compare', 'draft', 'mesh', 'render', 'solve'].map((name) => `${name} 12.0`),
      }),
      wait(0, anyCheckout),
    ],
  },
  {
    name: 'a list of features outlasts a silent connection',
    guarantees: ['F4'],
    steps: [
      holding('distant1'),
      answer(1, 'heartbeat', null),
      resumes(1, [grant(1)]),
      call('features', { as: 'list' }),
      expect({ t: 'hello', server: 1 }, { withinMs: 5_300, as: 'fresh' }),
      expect({ t: 'status', link: '$fresh.link' }, { withinMs: 1_500, as: 'status' }),
      send({ t: 'statusAnswer', id: '$status.id', report }, 'status'),
      result('list', 'OK'),
    ],
  },
  {
    name: 'a reclaimed seat is taken again, and its checkin names the new grant',
    guarantees: ['L4'],
    steps: [
      reclaimed,
      grantedAgain,
      event('a', 'resumed'),
      wait(2 * leaseMs),
      checkin('a'),
      expect({ t: 'checkin', grant: 'g2' }),
    ],
  },
  {
    name: 'a seat that somebody else has taken is asked for every 10 s',
    guarantees: ['L4'],
    steps: [
      reclaimed,
      denied('NO_SEATS'),
      wait(retryMs - 1_000, anyCheckout),
      holds('a', false),
      expect(anyCheckout, { as: 'again', withinMs: 3_000 }),
      grantedAgain,
      event('a', 'resumed'),
    ],
  },
  {
    name: 'a checkin ends the attempts',
    guarantees: [],
    steps: [reclaimed, denied('NO_SEATS'), checkin('a'), wait(3 * retryMs, anyCheckout)],
  },
  {
    name: 'a seat that is granted after its checkin is given back',
    guarantees: [],
    steps: [reclaimed, checkin('a'), grantedAgain, expect({ t: 'checkin', grant: 'g2' })],
  },
  {
    name: 'a final denial ends the seat with its original reason',
    guarantees: [],
    steps: [reclaimed, denied('EXCLUDED'), ended('a', 'reclaimed'), wait(3 * retryMs, anyCheckout)],
  },
  {
    name: 'a revoked seat is not taken again',
    guarantees: [],
    steps: [
      holding(),
      answer(1, 'heartbeat', heartbeatAnswer('it', { ending: [{ grant: 'g1', reason: 'revoked' }] })),
      ended('a', 'revoked', leaseMs),
      wait(2 * retryMs, anyCheckout),
    ],
  },
];
