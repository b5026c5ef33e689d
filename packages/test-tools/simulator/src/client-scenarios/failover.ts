import { cutOff, failoverMs, firstRequest, grant, granted, holding, kill, resumes, start } from './servers.ts';
import { checkout, expect, holds, listen, result, type Scenario, type Steps, send, wait } from './steps.ts';
import { leaseMs } from './values.ts';

/** The checkout `a` reaches this server in time, and succeeds there. */
const servedBy = (server: number, withinMs: number): Steps => [
  expect({ t: 'checkout', server }, { withinMs, as: 'request' }),
  granted('request', grant(1)),
  result('a', 'OK'),
];

const failsAfter = (ms: number, code: string): Steps => [checkout('a'), wait(ms - 200), result('a', code, 500)];

export const failoverScenarios: readonly Scenario[] = [
  {
    name: 'a seat is resumed at the next leader, and the product notices nothing',
    guarantees: ['I6', 'F4'],
    steps: [
      holding(),
      resumes(2, [grant(1)]),
      start('leader2'),
      kill(1),
      holds('a', true),
      expect({ t: 'resume', server: 2, session: '$first.session', epoch: 1 }, { withinMs: failoverMs }),
      wait(2 * leaseMs, { t: 'checkout' }, { t: 'heartbeat', epoch: 1 }),
      holds('a', true),
    ],
  },
  {
    name: 'a standby refers the client to the leader, and is then left',
    guarantees: ['F4'],
    steps: [
      start('standby1'),
      start('leader3'),
      checkout('a'),
      servedBy(3, 200),
      expect({ t: 'hangUp', server: 1 }, { withinMs: 5_000 }),
    ],
  },
  {
    name: 'a candidate tells the client when the election is over',
    guarantees: ['F4'],
    steps: [
      start('candidate2'),
      checkout('a'),
      expect({ t: 'hello', server: 2 }, { as: 'hello' }),
      wait(800, { t: 'checkout' }),
      send({ t: 'control', state: 'in-control', term: 2, control: '$server2' }, 'hello'),
      servedBy(2, 200),
    ],
  },
  {
    name: 'a request that is unanswered for 250 ms is repeated at the leader of a higher term',
    guarantees: ['F4'],
    steps: [
      holding(),
      cutOff(1),
      resumes(2, [grant(1)]),
      start('leader2'),
      checkout('b'),
      wait(240, { t: 'dial' }),
      expect({ t: 'checkout', server: 2, seq: 2, attempt: 2 }, { withinMs: 300 }),
    ],
  },
  {
    name: 'a checkout fails after 10 s without a server',
    guarantees: ['F4'],
    steps: [failsAfter(10_000, 'NO_SERVER')],
  },
  {
    name: 'a checkout fails after 10 s if no machine accepts its connections',
    guarantees: ['F4'],
    steps: [[1, 2, 3].map((server) => listen(server, 'ignore')), failsAfter(10_000, 'NO_SERVER')],
  },
  {
    name: 'a checkout fails after 10 s without a leader',
    guarantees: ['F4', 'F1'],
    steps: [start('isolated1'), failsAfter(10_000, 'NO_QUORUM')],
  },
  {
    name: 'a checkout waits 25 s for the welcome of a server that has accepted the connection',
    guarantees: ['F4'],
    steps: [
      listen(1, 'accept'),
      checkout('a'),
      expect({ t: 'hello' }, { as: 'hello' }),
      wait(25_000),
      send('$leader1', 'hello'),
      expect({ t: 'checkout' }, { as: 'first' }),
      wait(100),
      granted('first', grant(1)),
      result('a', 'OK'),
    ],
  },
  {
    name: 'a checkout fails after 30 s without that welcome',
    guarantees: ['F4'],
    steps: [listen(1, 'accept'), failsAfter(30_000, 'NO_SERVER')],
  },
  {
    name: 'a client that reaches only a standby is served through it',
    guarantees: ['F5'],
    steps: [
      listen(1, 'ignore'),
      start('relay2'),
      checkout('a'),
      expect({ t: 'hello', relay: true }),
      servedBy(2, 2_000),
      wait(2 * leaseMs),
      holds('a', true),
    ],
  },
  {
    name: 'a checkout during a planned change of leader succeeds',
    guarantees: ['F6'],
    steps: [
      firstRequest(),
      start('leader2'),
      send({ t: 'moving', to: '$server2', reason: 'drain' }, 'first'),
      send({ t: 'control', state: 'standby', term: 2, control: '$server2' }, 'first'),
      servedBy(2, 200),
    ],
  },
  {
    name: 'the next server is dialled after 50 ms if a machine does not accept',
    guarantees: ['B4'],
    steps: [listen(1, 'ignore'), start('leader2'), checkout('a'), wait(40, { server: 2 }), servedBy(2, 200)],
  },
  {
    name: 'the next server is dialled after 3 s if a server is busy',
    guarantees: ['B4'],
    steps: [
      listen(1, 'accept'),
      start('leader2'),
      checkout('a'),
      wait(2_900, { server: 2 }, { server: 3 }),
      servedBy(2, 400),
    ],
  },
  {
    name: 'among many clients, one other server at a time is asked about a slow leader',
    guarantees: ['B4'],
    steps: [
      holding('spread1'),
      listen(2, 'accept'),
      checkout('b'),
      expect({ t: 'hello', server: 2 }, { withinMs: 500 }),
      wait(400, { server: 3 }),
    ],
  },
];
