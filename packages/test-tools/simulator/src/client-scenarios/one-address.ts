// The first address is a proxy, which may lead to another server with each connection.
import { failoverMs, grant, granted, heartbeatAnswer, holding, resumes, start } from './servers.ts';
import {
  allowAllBut,
  answer,
  checkout,
  expect,
  holds,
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

/** The proxy still accepts connections, and passes them to a server that answers nothing. */
const freeze: Steps = [answer(1, 'hello', null), answer(1, 'heartbeat', null)];

/** The proxy passes `lostDials` connections to the frozen leader, and later ones to its successor. */
const outlastsFreeze = (lostDials: number): Steps => [
  holding(),
  freeze,
  Array.from({ length: lostDials }, () => expect(hello, { withinMs: leaseMs / 2 })),
  answer(1, 'hello', '$leader2'),
  resumes(1, [grant(1)]),
  expect({ t: 'resume', server: 1 }, { withinMs: leaseMs / 2 }),
  answer(1, 'heartbeat', heartbeatAnswer('it')),
  wait(2 * leaseMs),
  holds('a', true),
];

/** The checkout `a` fails at the end of the longer wait, with the true time and the state of these servers. */
function failsAsStalled(...servers: readonly number[]): Steps {
  const states = servers.map((server) => `${setup.servers[server - 1]}: accepted the connection, but did not answer`);
  return expect({ t: 'result', call: 'a', code: 'NO_SERVER', says: [' 30 s.', 'paused', 'MTU', ...states] });
}

/** Scenarios in which an address accepts a connection, and sends no welcome. */
export const oneAddressScenarios: readonly Scenario[] = [
  {
    name: 'a seat outlasts a frozen leader behind a proxy, if the other addresses refuse connections',
    guarantees: ['F4'],
    steps: [outlastsFreeze(1)],
  },
  {
    name: 'a seat outlasts a frozen leader behind a proxy, if the other addresses drop packets',
    guarantees: ['F4'],
    steps: [listen(2, 'ignore'), listen(3, 'ignore'), outlastsFreeze(1)],
  },
  {
    name: 'a seat outlasts a frozen leader to which a proxy passes two connections',
    guarantees: ['F4'],
    steps: [outlastsFreeze(2)],
  },
  {
    name: 'a checkout succeeds on a second connection, and the first is then closed',
    guarantees: ['F4'],
    steps: [
      listen(1, 'accept'),
      checkout('a'),
      expect(hello, { as: 'frozen' }),
      answer(1, 'hello', '$leader2'),
      expect({ t: 'checkout', server: 1 }, { withinMs: 4_000, as: 'request' }),
      granted('request', grant(1)),
      result('a', 'OK'),
      expect({ t: 'hangUp', link: '$frozen.link' }),
    ],
  },
  {
    name: 'each of two addresses that have accepted a connection is dialled again',
    guarantees: ['F4'],
    steps: [
      [1, 2].map((server) => listen(server, 'accept')),
      checkout('a'),
      expect({ t: 'hello', server: 2 }, { withinMs: 3_400 }),
      start('leader2'),
      expect({ t: 'checkout', server: 2 }, { withinMs: 23_000 }),
    ],
  },
  {
    name: 'a call whose handshakes all stall says so, and how long it has waited',
    guarantees: ['D4'],
    steps: [[1, 2, 3].map((server) => listen(server, 'accept')), checkout('a'), wait(29_900), failsAsStalled(1, 2, 3)],
  },
  {
    name: 'a stalled handshake is reported instead of an earlier refusal',
    guarantees: ['D4'],
    steps: [checkout('a'), wait(1_000), listen(2, 'accept'), wait(28_900), failsAsStalled(2)],
  },
  {
    name: 'a call that no machine has accepted blames no MTU',
    guarantees: ['D4'],
    steps: [
      listen(1, 'ignore'),
      checkout('a'),
      allowAllBut(31_000, { t: 'result', says: ['MTU'] }, { t: 'result', says: ['accepted'] }),
    ],
  },
  {
    name: 'an accepted connection is kept, and one more at a time is made after pauses that double',
    guarantees: ['B4'],
    steps: [
      listen(1, 'accept'),
      checkout('a'),
      expect(hello, { as: 'first' }),
      wait(2_900, hello),
      expect(hello, { withinMs: 1_000, as: 'second' }),
      wait(5_900, hello, { t: 'hangUp' }),
      expect(hello, { withinMs: 1_750, as: 'third' }),
      expect({ t: 'hangUp', link: '$second.link' }),
      wait(11_900, hello, { t: 'hangUp' }),
      send('$leader1', 'first'),
      expect({ t: 'checkout', link: '$first.link' }, { as: 'request' }),
      granted('request', grant(1)),
      result('a', 'OK'),
      expect({ t: 'hangUp', link: '$third.link' }),
    ],
  },
  {
    name: 'a busy server gets no second connection while another server is connected',
    guarantees: ['B4'],
    steps: [listen(1, 'accept'), start('candidate2'), checkout('a'), expect(hello), wait(9_000, hello)],
  },
  {
    name: 'among many clients, a busy server gets no second connection for half of what is left of the lease',
    guarantees: ['B4'],
    steps: [
      holding('spread1'),
      freeze,
      reset(1),
      expect(hello, { withinMs: leaseMs + failoverMs }),
      // The delay has taken at most a quarter of the lease.
      allowAllBut((0.75 * leaseMs) / 2 - 100, hello),
    ],
  },
];
