// Many clients lose their server simultaneously, and those that only hold seats return slowly.
import { failoverMs, firstRequest, grant, granted, heartbeatAnswer, kill, reply, resumes, start } from './servers.ts';
import { answer, checkout, expect, holds, jump, listen, result, type Scenario, type Steps, wait } from './steps.ts';
import { crowd, leaseMs } from './values.ts';

/** The client gets the seat `a` with this lease, and each heartbeat's answer announces the crowd. */
const holdingInCrowd = (seatLeaseMs = leaseMs): Steps => [
  firstRequest({}, 'spread1'),
  answer(1, 'heartbeat', heartbeatAnswer('it', { ...crowd, leaseMs: seatLeaseMs })),
  granted('first', grant(1, { leaseMs: seatLeaseMs })),
  result('a', 'OK'),
  wait(0),
];

const frozenSecondScenarios = [10_000, 60_000].map(
  (seatLeaseMs): Scenario => ({
    name: `among many clients, a frozen second server loses no seat with a lease of ${seatLeaseMs / 1000} s`,
    guarantees: ['B4'],
    steps: [
      holdingInCrowd(seatLeaseMs),
      // The server is lost just before the next heartbeat.
      wait(0.22 * seatLeaseMs),
      listen(2, 'accept'),
      start('leader3'),
      resumes(3, [grant(1, { leaseMs: seatLeaseMs })]),
      kill(1),
      // The delay takes at most a quarter of the lease, and the frozen server half of the rest.
      expect({ t: 'resume', server: 3 }, { withinMs: 0.52 * seatLeaseMs + 200 }),
      wait(2 * seatLeaseMs),
      holds('a', true),
    ],
  }),
);

const frozenLeaderScenarios = [10_000, 60_000].map(
  (seatLeaseMs): Scenario => ({
    name: `among many clients, a frozen leader loses no seat with a lease of ${seatLeaseMs / 1000} s`,
    guarantees: ['B4', 'F4'],
    steps: [
      holdingInCrowd(seatLeaseMs),
      // The leader's system still accepts connections.
      answer(1, 'hello', null),
      answer(1, 'heartbeat', null),
      start('standby2'),
      start('leader3'),
      answer(3, 'heartbeat', heartbeatAnswer('it', { leaseMs: seatLeaseMs })),
      resumes(3, [grant(1, { leaseMs: seatLeaseMs })]),
      expect({ t: 'resume', server: 3 }, { withinMs: seatLeaseMs }),
      wait(2 * seatLeaseMs),
      holds('a', true),
    ],
  }),
);

export const slowReturnScenarios: readonly Scenario[] = [
  {
    name: 'among many clients, a reconnect is delayed by at most a quarter of the lease',
    guarantees: ['B4'],
    steps: [
      holdingInCrowd(),
      start('leader2'),
      kill(1),
      expect({ t: 'resume', server: 2 }, { withinMs: leaseMs / 4 + failoverMs }),
    ],
  },
  {
    name: 'a call ends the delay of a reconnect',
    guarantees: ['B4'],
    steps: [
      holdingInCrowd(),
      resumes(1, [grant(1)]),
      kill(1),
      listen(1, 'accept'),
      checkout('b'),
      expect({ t: 'checkout', epoch: 2 }, { withinMs: failoverMs }),
    ],
  },
  {
    name: 'among many clients, a queued client reconnects at once',
    guarantees: ['B4', 'Q3'],
    steps: [
      holdingInCrowd(),
      checkout('b', { waitMs: 600_000 }),
      expect({ t: 'checkout', seq: 2 }, { as: 'second' }),
      reply('second', 'queued', {
        place: { id: 'q1', feature: 'compare', count: 1, checkoutSeq: 2, position: 1, untilMs: 2e12 },
      }),
      wait(2_000),
      kill(1),
      listen(1, 'accept'),
      expect({ t: 'resume' }, { withinMs: failoverMs }),
    ],
  },
  {
    name: 'among many clients, a client with less than half of its lease reconnects at once',
    guarantees: ['B4'],
    steps: [
      holdingInCrowd(),
      answer(1, 'heartbeat', null),
      jump({ monotonicMs: 0.52 * leaseMs, wallMs: 0.52 * leaseMs }),
      kill(1),
      listen(1, 'accept'),
      expect({ t: 'resume' }, { withinMs: failoverMs }),
    ],
  },
  ...frozenSecondScenarios,
  ...frozenLeaderScenarios,
];
