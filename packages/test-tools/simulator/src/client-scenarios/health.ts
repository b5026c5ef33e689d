import { cutOff, failoverMs, grant, granted, holding, kill, reply, resumes, start } from './servers.ts';
import {
  answer,
  call,
  checkout,
  expect,
  health,
  holds,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';
import { setup } from './values.ts';

const probe = { t: 'heartbeat', session: 'AAAAAAAAAAAAAAAAAAAAAA', epoch: 1, number: 2_147_483_647 };
const refusal = { t: 'heartbeatRefused', number: '$it.number', code: 'ENDED' };

const serve = (welcome: Parameters<typeof start>[0]): Steps => [
  start(welcome),
  answer(Number(welcome.at(-1)), 'heartbeat', refusal),
];

/** The client is connected to the primary, whose `hello` is named so. */
const connected: Steps = [
  serve('leader1'),
  call('connect', { as: 'c' }),
  expect({ t: 'hello', server: 1 }, { as: 'hello' }),
  result('c', 'OK'),
  health('available', { server: 'primary' }),
];

export const healthScenarios: readonly Scenario[] = [
  {
    name: 'connect opens no session, and the idle client probes its one connection every 5 s',
    guarantees: ['F4'],
    steps: [
      connected,
      wait(4_800, { t: 'checkout' }, { t: 'heartbeat' }),
      expect(probe, { withinMs: 400 }),
      wait(4_800, { t: 'heartbeat' }),
      wait(60_000, { t: 'dial' }, { t: 'hangUp' }, { t: 'resume' }),
      health('available', { server: 'primary' }),
    ],
  },
  {
    name: 'health alone makes the client connect',
    guarantees: ['F4'],
    steps: [serve('leader1'), health('connecting'), wait(200), health('available', { server: 'primary' })],
  },
  {
    name: 'connect fails like a checkout, and the client goes on looking',
    guarantees: ['F4'],
    steps: [
      call('connect', { as: 'c' }),
      wait(9_800),
      health('connecting'),
      result('c', 'NO_SERVER', 500),
      wait(200),
      health('unavailable', { code: 'NO_SERVER' }),
      wait(120_000),
      serve('leader3'),
      wait(10_200),
      health('available', { server: 'secondary-2' }),
    ],
  },
  {
    name: 'an idle client follows a failover, and stays ready',
    guarantees: ['F4'],
    steps: [
      connected,
      kill(1),
      wait(2_000),
      health('reconnecting'),
      serve('leader2'),
      wait(3_000),
      health('available', { server: 'secondary-1' }),
    ],
  },
  {
    name: 'a lost quorum makes the client unavailable after 10 s, until there is a leader',
    guarantees: ['F4'],
    steps: [
      connected,
      send({ t: 'control', state: 'isolated', term: 1, control: null }, 'hello'),
      wait(9_800),
      health('reconnecting'),
      wait(400),
      health('unavailable', { code: 'NO_QUORUM' }),
      serve('leader2'),
      send({ t: 'control', state: 'standby', term: 2, control: '$server2' }, 'hello'),
      wait(10_200),
      health('available', { server: 'secondary-1' }),
    ],
  },
  {
    name: 'a silent server is given up 10 s after its last message',
    guarantees: ['F4'],
    steps: [
      connected,
      cutOff(1),
      wait(9_800),
      health('available', { server: 'primary' }),
      wait(400),
      health('reconnecting'),
      wait(10_000),
      health('unavailable', { code: 'NO_SERVER' }),
    ],
  },
  {
    name: 'the refusal of a probe ends no seat',
    guarantees: ['F4'],
    steps: [
      holding(),
      resumes(1, []),
      answer(1, 'heartbeat', null),
      health('available', { server: 'primary' }),
      expect(probe, { withinMs: 5_200, as: 'probe' }),
      send({ ...refusal, number: probe.number }, 'probe'),
      wait(failoverMs, { t: 'resume' }),
      holds('a', true),
    ],
  },
  {
    name: 'a seat tells how long it has waited in the queue',
    guarantees: ['Q3'],
    steps: [
      start('leader1'),
      checkout('a', { waitMs: 60_000 }),
      expect({ t: 'checkout', seq: 1 }, { as: 'first' }),
      wait(100),
      reply('first', 'queued', {
        place: { id: 'q1', checkoutSeq: 1, feature: 'compare', count: 1, position: 1, untilMs: setup.wallMs + 60_000 },
      }),
      wait(3_000),
      send({ t: 'granted', seq: 1, epoch: 1, grant: grant(1), licenseHash: '$licenseHash' }, 'first'),
      result('a', 'OK'),
      { do: 'waited', seat: 'a', ms: 3_000 },
      checkout('b', { waitMs: 60_000 }),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      wait(100),
      granted('second', grant(2)),
      result('b', 'OK'),
      { do: 'waited', seat: 'b', ms: 0 },
    ],
  },
];
