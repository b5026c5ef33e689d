// A call waits while the leader is lost, and any survivor may win the election.
import { cutOff, grant, granted, holding, kill, reply, resumes, start } from './servers.ts';
import {
  answer,
  checkin,
  checkout,
  expect,
  listen,
  reset,
  result,
  type Scenario,
  type Steps,
  send,
  wait,
} from './steps.ts';

/** Less than the stagger of a search. */
const immediatelyMs = 20;

const survivorsAccept: Steps = [listen(2, 'accept'), listen(3, 'accept')];

const greets = (server: number, withinMs = immediatelyMs): Steps =>
  expect({ t: 'hello', server }, { withinMs, as: `hello${server}` });

const greetsBoth: Steps = [greets(2), greets(3)];

/** The winner's first connection carries the resume, so the client needs no handshake after the election. */
const electionOf = (winner: number): Steps => [
  send('$follower2', 'hello2'),
  send('$follower3', 'hello3'),
  wait(300, { t: 'hangUp', server: 2 }, { t: 'hangUp', server: 3 }),
  send({ t: 'control', state: 'in-control', term: winner, control: `$server${winner}` }, `hello${winner}`),
  expect({ t: 'resume', link: `$hello${winner}.link` }, { withinMs: immediatelyMs }),
];

const electionScenarios = [2, 3].flatMap((winner): Scenario[] => [
  {
    name: `a waiting call dials both survivors of a killed leader, and server ${winner} wins`,
    guarantees: ['F4'],
    steps: [holding(), survivorsAccept, checkout('b'), kill(1), greetsBoth, electionOf(winner)],
  },
  {
    name: `a waiting call dials both survivors of a frozen leader, and server ${winner} wins`,
    guarantees: ['F4'],
    steps: [
      holding(),
      survivorsAccept,
      cutOff(1),
      checkout('b'),
      wait(240, { t: 'dial' }),
      greets(2, 100),
      greets(3),
      electionOf(winner),
    ],
  },
]);

export const parallelDialScenarios: readonly Scenario[] = [
  ...electionScenarios,
  {
    name: 'a client that only holds seats dials one survivor, and the other when a call begins',
    guarantees: ['F4', 'B4'],
    steps: [holding(), survivorsAccept, kill(1), greets(2), wait(500, { server: 3 }), checkout('b'), greets(3)],
  },
  {
    name: 'a call dials the other survivor even if the first has confirmed the frozen leader',
    guarantees: ['F4'],
    steps: [holding(), start('follower2'), listen(3, 'accept'), cutOff(1), greets(2, 20_000), checkout('b'), greets(3)],
  },
  {
    name: "a call that begins after the loss dials both survivors, whatever the leader's address does",
    guarantees: ['F4'],
    steps: [
      holding(),
      checkin('a'),
      expect({ t: 'checkin' }, { as: 'checkin' }),
      reply('checkin', 'done'),
      survivorsAccept,
      answer(1, 'hello', null),
      reset(1),
      wait(500, { t: 'dial' }),
      checkout('b'),
      greetsBoth,
    ],
  },
  {
    name: 'a server that failed at an earlier failover is dialled with the other survivor',
    guarantees: ['F4'],
    steps: [
      holding(),
      start('leader2'),
      resumes(2, [grant(1)]),
      kill(1),
      wait(5_000),
      listen(1, 'accept'),
      answer(1, 'hello', null),
      listen(3, 'accept'),
      checkout('b'),
      kill(2),
      greets(1),
      greets(3),
    ],
  },
  {
    name: 'a survivor with two addresses is dialled at one of them',
    guarantees: ['F4'],
    steps: [holding('twoAddresses1'), survivorsAccept, checkout('b'), kill(1), greets(2), wait(500, { server: 3 })],
  },
  {
    name: 'among many clients, a waiting call dials one survivor at a time',
    guarantees: ['B4'],
    steps: [holding('spread1'), survivorsAccept, checkout('b'), kill(1), greets(2), wait(2_900, { server: 3 })],
  },
  {
    name: 'a first connection dials only the leader that a standby names',
    guarantees: ['F4'],
    steps: [start('standby1'), survivorsAccept, checkout('a'), greets(3, 200), wait(200, { server: 2 })],
  },
  {
    name: 'a distant leader whose answers take 600 ms is the only server that is dialled',
    guarantees: ['F4'],
    steps: [
      listen(1, 'accept'),
      survivorsAccept,
      checkout('a'),
      greets(1),
      wait(600, { server: 2 }, { server: 3 }),
      send('$leader1', 'hello1'),
      expect({ t: 'checkout', seq: 1 }, { as: 'first' }),
      wait(600, { t: 'dial' }),
      granted('first', grant(1)),
      result('a', 'OK'),
      checkout('b'),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      wait(600, { t: 'dial' }),
      granted('second', grant(2)),
      result('b', 'OK'),
    ],
  },
  {
    name: 'a slow leader keeps its session, and the standbys are left when it answers',
    guarantees: ['F4'],
    steps: [
      holding(),
      start('relay2'),
      start('follower3'),
      checkout('b'),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      wait(900, { t: 'resume' }, { t: 'hangUp' }),
      granted('second', grant(2)),
      result('b', 'OK'),
      expect({ t: 'hangUp', server: 2 }),
      expect({ t: 'hangUp', server: 3 }),
    ],
  },
];
