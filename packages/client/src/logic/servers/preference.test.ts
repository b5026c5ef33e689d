import { expect, test } from 'vitest';
import { LogicWorld } from '../../testing/logic-world.ts';
import { defaultTiming } from '../timing.ts';

/** Longer than any run here: packets are dropped. */
const neverMs = 1e9;

/** A triad whose leader has that rank, and a client that reaches each server in so many milliseconds, one way. */
function reached(leaderRank: number, latenciesMs: readonly [number, number, number]) {
  const world = new LogicWorld();
  world.triad.setLeader(leaderRank);
  world.triad.relays = true;
  const client = world.client();
  client.latencyMs = (rank) => latenciesMs[rank - 1] ?? 1;
  return { world, client };
}

test('a first server that drops packets delays the search by the dial stagger at most', () => {
  const { world, client } = reached(2, [neverMs, 1, 1]);
  client.hold();
  expect(world.nowMs).toBeLessThan(60);
});

test('a first server that refuses, or has a bad address, delays the search only until it fails', () => {
  const { world, client } = reached(3, [1, 1, 1]);
  client.refuses.set(1, 'DIAL_REFUSED');
  client.refuses.set(2, 'DIAL_FAILED');
  client.hold();
  expect(world.nowMs).toBeLessThan(12);
});

test('a lost leader is not waited for: the others are dialled immediately', () => {
  const { world, client } = reached(1, [1, 1, 1]);
  client.hold();
  const lostMs = world.nowMs + 1;
  world.triad.kill(1);
  world.run(30);
  expect(client.dialledMs.filter((atMs) => atMs >= lostMs)[0]).toBeLessThan(lostMs + 2);
});

test.each([
  { commitMs: 200, dials: 1 },
  { commitMs: 300, dials: 3 },
])('a resume that takes $commitMs ms: the client has dialled $dials of the servers', ({ commitMs, dials }) => {
  const { world, client } = reached(1, [1, 1, 1]);
  client.hold();
  const before = client.dialled.length;
  world.commitMs = commitMs;
  world.triad.kill(1);
  world.triad.setLeader(2);
  world.run(1_000);
  expect(client.openLinks().map(({ rank }) => rank)).toEqual([2]);
  expect(new Set(client.dialled.slice(before)).size).toBe(dials);
});

test('a leader whose packets are dropped is asked through a standby 250 ms after it was dialled', () => {
  const { world, client } = reached(1, [neverMs, 1, 1]);
  client.hold();
  expect(world.nowMs).toBeLessThan(260);
});

test('the nearer standby relays; a drained or alarmed one only as a last resort', () => {
  const relaying = (latenciesMs: readonly [number, number, number], avoided?: number): number | undefined => {
    const { world, client } = reached(1, latenciesMs);
    if (avoided !== undefined) world.triad.server(avoided).isAvoided = true;
    client.hold();
    const checkout = client.sent.find(({ message }) => message.t === 'checkout');
    return client.links.get(checkout?.link ?? -1)?.rank;
  };
  expect(relaying([neverMs, 20, 3])).toBe(3);
  expect(relaying([neverMs, 3, 20])).toBe(2);
  expect(relaying([neverMs, 20, 3], 3)).toBe(2);
  expect(relaying([neverMs, neverMs, 3], 3)).toBe(3);
});

test('the next search starts with the nearest server', () => {
  const { world, client } = reached(1, [30, 30, 2]);
  client.hold();
  // Its server dies while there is no other leader, so all servers are dialled.
  world.triad.kill(1);
  world.run(2_000);
  world.triad.setLeader(2);
  world.run(500);
  expect(client.openLinks().map(({ rank }) => rank)).toEqual([2]);
  const before = client.dialled.length;
  world.triad.kill(2);
  world.run(40);
  expect(client.dialled[before]).toBe('mem://tertiary:1');
});

test('a server that accepted the dial counts as busy: another is dialled in parallel after three seconds', () => {
  const { world, client } = reached(2, [neverMs, 1, 1]);
  const call = client.checkout();
  const [first] = [...client.links.keys()] as [number];
  client.input({ kind: 'linkAccepted', link: first });
  world.run(2_990);
  expect(client.dialled).toHaveLength(1);
  world.run(11);
  expect(client.dialled).toHaveLength(2);
  expect(client.links.has(first)).toBe(true);
  world.run(20);
  expect(client.outcomes.get(call)?.kind).toBe('granted');
});

test('a call waits three times as long for a server that has accepted the connection, and no longer', () => {
  const { world, client } = reached(3, [neverMs, neverMs, neverMs]);
  const call = client.checkout();
  const [first] = [...client.links.keys()] as [number];
  client.input({ kind: 'linkAccepted', link: first });
  world.run(29_900);
  expect(client.outcomes.has(call)).toBe(false);
  world.run(200);
  expect(client.outcomes.get(call)).toMatchObject({ kind: 'failed', failure: { code: 'NO_SERVER' } });
});

test('a call fails in time once the server that had accepted the connection is gone', () => {
  const { world, client } = reached(3, [neverMs, neverMs, neverMs]);
  const call = client.checkout();
  const [first] = [...client.links.keys()] as [number];
  client.input({ kind: 'linkAccepted', link: first });
  world.run(12_000);
  expect(client.outcomes.has(call)).toBe(false);
  client.input({ kind: 'linkFailed', link: first, failure: { code: 'DIAL_FAILED', message: 'gone' } });
  expect(client.outcomes.get(call)).toMatchObject({ kind: 'failed', failure: { code: 'NO_SERVER' } });
});

test('a client that only holds seats dials a dead server once while another one is busy', () => {
  const { world, client } = reached(1, [1, 1, 1]);
  client.hold();
  client.latencyMs = (rank) => (rank === 1 ? 1 : neverMs);
  world.triad.kill(1);
  const before = client.dialled.length;
  world.run(9_600);
  const dialled = client.dialled.slice(before);
  expect(dialled[0]).toBe('mem://secondary:1');
  expect(dialled.filter((address) => address === 'mem://primary:1').length).toBeLessThanOrEqual(1);
});

test('a dial that took too long gets twice the time when it is repeated', () => {
  const { world, client } = reached(1, [1, 1, 1]);
  for (const rank of [1, 2, 3]) client.refuses.set(rank, 'TIMEOUT');
  client.checkout();
  world.run(9_000);
  const ofPrimary = client.timeoutFactor.filter((_, at) => client.dialled[at] === 'mem://primary:1');
  expect(ofPrimary.slice(0, 5)).toEqual([1, 2, 4, 8, 8]);
});

test('a call waits longer for a server that has accepted the dial if thousands of clients reconnect', () => {
  const { world, client } = reached(1, [1, neverMs, 1]);
  world.triad.returnOverMs = 40_000;
  client.hold();
  world.triad.kill(1);
  const before = client.dialled.length;
  client.checkout();
  world.run(10);
  const [second] = [...client.links.keys()].slice(-1) as [number];
  client.input({ kind: 'linkAccepted', link: second });
  const dialled = (): readonly string[] =>
    client.dialled.slice(before).filter((address) => address.includes('tertiary'));
  world.run(3_900);
  expect(dialled()).toEqual([]);
  world.run(200);
  expect(dialled()).toHaveLength(1);
});

test('a slow call tries a server whose dials once failed after the others', () => {
  const { world, client } = reached(2, [1, 1, 1]);
  world.triad.kill(1);
  client.refuses.set(2, 'DIAL_REFUSED');
  client.latencyMs = (rank) => (rank === 3 ? neverMs : 1);
  client.checkout();
  world.run(1_000);
  client.refuses.clear();
  world.run(10_000);
  const before = client.dialled.length;
  world.commitMs = 5_000;
  client.checkout();
  world.runUntil(() => client.dialled.length > before);
  expect(client.dialled[before]).toBe('mem://tertiary:1');
});

test('a refused access of a second dial is reported, and the first dial goes on', () => {
  const code = 'ACCESS_REFUSED';
  const world = new LogicWorld({ addresses: ['mem://primary:1'] });
  const client = world.client();
  client.latencyMs = () => neverMs;
  const call = client.checkout();
  client.input({ kind: 'linkAccepted', link: 1 });
  client.latencyMs = () => 1;
  client.refuses.set(1, code);
  world.run(4_000);
  expect(client.clientEvents).toMatchObject([{ type: 'serverRefused', code }]);
  expect(client.hungUp).toEqual([]);
  world.run(30_000);
  expect(client.outcomes.get(call)).toMatchObject({ failure: { details: { servers: [{ code }] } } });
});

test('the refusal of a second dial is forgotten when the next one finds no network', () => {
  const world = new LogicWorld({ addresses: ['mem://primary:1'] });
  const client = world.client();
  client.latencyMs = () => neverMs;
  client.checkout();
  client.input({ kind: 'linkAccepted', link: 1 });
  client.latencyMs = () => 1;
  client.refuses.set(1, 'ACCESS_REFUSED');
  world.run(12_000);
  client.refuses.set(1, 'DIAL_REFUSED');
  const call = client.checkout();
  world.runUntil(() => client.outcomes.has(call));
  expect(client.outcomes.get(call)).toMatchObject({ failure: { code: 'NO_SERVER' } });
  expect(JSON.stringify(client.outcomes.get(call))).not.toContain('ACCESS_REFUSED');
});

/** A client of one address, whose dials end only when the test says so. */
function dialling(kind: 'checkout' | 'status') {
  const world = new LogicWorld({ addresses: ['mem://primary:1'] });
  const client = world.client();
  client.latencyMs = () => neverMs;
  const call = client[kind]();
  const accept = (link: number): void => {
    world.runUntil(() => client.dialled.length >= link);
    client.input({ kind: 'linkAccepted', link });
  };
  const fail = (link: number, code: string): void =>
    client.input({
      kind: 'linkFailed',
      link,
      failure: { code, message: code },
      isStranger: code === 'HANDSHAKE_FAILED',
    });
  const outcome = (): string => {
    world.runUntil(() => client.outcomes.has(call));
    return JSON.stringify(client.outcomes.get(call));
  };
  return { world, accept, fail, outcome };
}

test.for([
  { answer: 'HANDSHAKE_FAILED', first: 'stays silent', says: 'sign in' },
  { answer: 'HANDSHAKE_FAILED', first: 'times out', says: 'sign in' },
  { answer: 'ACCESS_REFUSED', first: 'times out', says: 'ACCESS_REFUSED' },
])('$answer of a second dial explains a call whose first dial $first', ({ answer, first, says }) => {
  const { world, accept, fail, outcome } = dialling('checkout');
  accept(1);
  accept(2);
  fail(2, answer);
  world.run(12_000);
  if (first === 'times out') fail(1, 'TIMEOUT');
  expect(outcome()).toContain(says);
  expect(outcome()).not.toContain('MTU');
});

test.for([
  { silentMs: 30, says: 'ACCESS_REFUSED' },
  { silentMs: 5_000, says: 'MTU' },
])('a call that gives up $silentMs ms into the dial after a refusal reports $says', ({ silentMs, says }) => {
  const { world, accept, fail, outcome } = dialling('status');
  accept(1);
  fail(1, 'ACCESS_REFUSED');
  world.run(defaultTiming.controlWaitMs - silentMs);
  accept(2);
  expect(outcome()).toContain(says);
});
