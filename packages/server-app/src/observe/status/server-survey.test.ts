import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { serverWaitMs } from './server-survey.ts';
import { ash, birch, cedar, factsIn, statusOfAsh, timing } from './status-of-ash.test.fixture.ts';

const leader = factsIn('in-control');
const allUp = { [ash]: leader, [birch]: factsIn('standby'), [cedar]: factsIn('standby') };

it('the row of a server has what is known about that server, and no empty fields', async () => {
  const reported = {
    pid: 7,
    version: '1.0.0',
    clients: 2,
    diskFreeBytes: 9,
    hostId: 'host',
    origins: [{ origin: 'https://app.example', connections: 1 }],
    trouble: 'The disk is full.',
    troubleCause: { code: 'DISK_FULL' },
  };
  const { status } = statusOfAsh({
    facts: {
      [ash]: leader,
      [birch]: factsIn('standby', { ...reported, plain: { clients: 1, servers: [cedar, 'new'] } }),
    },
    peers: { lastContactMs: () => 1_000 },
    roster: { memberOf: (id) => (id === birch ? 'learner' : undefined) },
    parts: {
      clock: { reports: () => [{ peer: birch, offsetMs: 4.6, ageMs: 0 }], stampMs: () => 0 },
      relayed: () => new Map([[birch, 2]]),
    },
  });
  const usual = {
    addresses: [],
    clients: 0,
    lastApplied: 3,
    stateHash: 'aa',
    hashIndex: 3,
    drained: false,
    clockAlarm: false,
  };
  const seen = { member: 'learner', clockOffsetMs: 5, relays: 2, plain: { clients: 1, servers: ['cedar', 'new'] } };
  expect((await status.report(true)).servers).toStrictEqual([
    { rank: 1, name: 'ash', state: 'in-control', ...usual },
    { rank: 2, name: 'birch', state: 'standby', ...usual, ...reported, ...seen },
    { rank: 3, name: 'cedar', state: 'unreachable', addresses: [], lastContact: '1970-01-01T00:00:01.000Z' },
  ]);
});

it('a report waits longer for a server than consensus does, unless consensus has lost that server', async () => {
  const slow = { ...timing, electionTimeoutMaxMs: 10_000 };
  const waits = new Map<string, number>();
  const peers = [birch, cedar].map((id) => ({ id, incarnation: 'first', matchIndex: 3, active: id === birch }));
  const call = async (peer: string, _method: string, _params: unknown, timeoutMs: number) => {
    waits.set(peer, timeoutMs);
    throw new LicError('PEER_TIMEOUT', 'There is no answer.');
  };
  const parts = { timing: slow, calls: { handle() {}, call } };
  await statusOfAsh({ facts: { [ash]: leader }, consensus: { peers }, parts }).status.report(true);
  expect(waits.get(birch)).toBeGreaterThan(slow.electionTimeoutMaxMs);
  expect(waits.get(cedar)).toBeLessThan(serverWaitMs(slow) / 2);
});

it('a report has neither next steps nor open features if all is well', async () => {
  const report = await statusOfAsh({ facts: allUp }).status.report(true);
  expect(report).not.toHaveProperty('nextSteps');
  expect(report).not.toHaveProperty('openFeatures');
});

it('a report marks the features that are open while others wait', async () => {
  const { status, fixture } = statusOfAsh({ facts: allUp, parts: { openFeatures: () => ['cam'] } });
  fixture.install(['cad', 'cam'].map((name) => ({ name, count: 1 })));
  const { openFeatures, pools } = await status.report(true);
  expect(openFeatures).toBe(1);
  expect(Object.fromEntries(pools.map(({ feature, open }) => [feature, open]))).toEqual({ cam: true });
});

it("the leader's brief report has no pools", async () => {
  expect((await statusOfAsh({ facts: allUp }).status.brief()).pools).toEqual([]);
});
