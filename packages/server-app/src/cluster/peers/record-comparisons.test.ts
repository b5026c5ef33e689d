import { ed25519Scheme, sha256Hex } from '@lic/core';
import type { Runtime } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { consumptionLimits, firstConsumptions } from './first-consumptions.ts';
import { peerLimits } from './peer-frames.ts';
import { makeMembers, startPeers } from './peer-triad.test.fixture.ts';
import { type CountedUnits, RecordComparisons } from './record-comparisons.ts';
import type { RecordQuestions, RivalHandler } from './rival-exchange.ts';

const { inAnswerMax, comparedMax } = consumptionLimits;
const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const at = '2026-06-01T00:00:00.000Z';
const question = { from: 21, untilMs: Date.parse(at), lacksIds: false };

interface Counts {
  readonly shared: number;
  readonly own: number;
  readonly hasIds?: boolean;
}

/** A server whose usage record has `shared` consumptions like every other, and then `own` ones. */
function serverWith(runtime: Runtime, name: string, { shared, own, hasIds = false }: Counts) {
  const records = Array.from({ length: shared + own }, (_, index) => {
    const user = `${index < shared ? 'all' : name} ${index}`;
    const hash = sha256Hex(user);
    const request = hasIds ? hash.slice(0, 24) : undefined;
    return { n: index + 1, at, kind: 'consumed', feature: 'render', count: 1, user, request, hash };
  });
  const lines = records.map((record) => JSON.stringify(record));
  const read = async (from: number) => ({ records: lines.length, lines: lines.slice(from - 1, from + 1_200) });
  const view: { state: ServerState } = { state: 'in-control' };
  const comparisons = new RecordComparisons({
    runtime,
    timing,
    ledger: { usage: () => ({ records: lines.length, hash: '', unsigned: 0, unsignedSinceMs: 0 }) },
    status: { view: () => view },
    usage: () => ({ read, hashOf: async (n) => records[n - 1]?.hash }),
  });
  const record = { first: 1, records: lines.length, read };
  return { comparisons, view, record, ownConsumptions: () => firstConsumptions(lines.slice(shared)) };
}

/** `cedar` has `own` consumptions after the 20 that it shares with `ash`. */
function twoInstances(counts: Omit<Counts, 'shared'>) {
  const world = createVirtualWorld({ seed: 1 });
  const ash = serverWith(world.runtime('ash'), 'ash', { shared: 20, own: 13, hasIds: counts.hasIds ?? false });
  const cedar = serverWith(world.runtime('cedar'), 'cedar', { shared: 20, ...counts });
  const outcome = async <Found>(inquiry: Promise<Found>) =>
    (await Promise.all([inquiry.then((found) => ({ found, atMs: world.nowMs })), world.run()]))[0];
  /** What `ash` learns in one meeting, in which `changes` replace the answers of `cedar`. */
  const unitsAt = async (changes: Partial<RecordQuestions> = {}, asked = question) => {
    const inquiry = ash.comparisons.unitsAt('cedar', asked);
    await ash.comparisons.ask('cedar', {
      marksOf: (numbers) => cedar.comparisons.marksOf(numbers),
      consumptionsOf: (one) => cedar.comparisons.consumptionsOf(one),
      requestsOf: (one) => cedar.comparisons.requestsOf(one),
      ...changes,
    });
    return (await outcome(inquiry)).found;
  };
  return { ash, cedar, outcome, unitsAt };
}

it('finds the last shared record, in a later meeting if the peer is catching up', async () => {
  const { ash, cedar, outcome } = twoInstances({ own: 3 });
  const inquiry = ash.comparisons.findFork('cedar', ash.record);
  cedar.view.state = 'learner';
  await ash.comparisons.ask('cedar', cedar.comparisons);
  cedar.view.state = 'standby';
  await ash.comparisons.ask('cedar', cedar.comparisons);
  expect(await outcome(inquiry)).toEqual({ found: { low: 20, isShared: true, high: 21 }, atMs: timing.roundMs });
});

it('gives up after 4 s if it meets only other servers', async () => {
  const { ash, cedar, outcome } = twoInstances({ own: 3 });
  const inquiry = ash.comparisons.findFork('cedar', ash.record);
  await ash.comparisons.ask('birch', cedar.comparisons);
  expect(await outcome(inquiry)).toEqual({ found: undefined, atMs: 4_000 });
});

it('takes the requests from several answers, up to the time that it has asked for', async () => {
  const { unitsAt } = twoInstances({ own: 5_000, hasIds: true });
  expect(await unitsAt()).toMatchObject({ units: { length: 5_000 }, marks: [], lacksIds: false, isComplete: true });
  expect((await unitsAt({}, { ...question, untilMs: 0 })).units.length).toBeLessThan(5_000);
});

it('is incomplete if the peer can not read its record', async () => {
  const { unitsAt } = twoInstances({ own: 3, hasIds: true });
  const requestsOf = async () => ({ units: [], withoutId: 0, next: question.from });
  expect(await unitsAt({ requestsOf })).toMatchObject({ isComplete: false });
});

it.each([1, inAnswerMax, inAnswerMax + 1])('takes the first %i consumptions that have no ids', async (own) => {
  const { cedar, unitsAt } = twoInstances({ own });
  const counted = { units: [], marks: cedar.ownConsumptions(), lacksIds: true, isComplete: true };
  expect(await unitsAt()).toEqual(counted);
  // A release that knows no request ids ignores that question.
  expect(await unitsAt({ requestsOf: async () => undefined })).toEqual(counted);
});

it('takes a limited number of consumptions that have no ids', async () => {
  const { cedar, unitsAt } = twoInstances({ own: inAnswerMax });
  const { marks } = await unitsAt({ consumptionsOf: async () => cedar.ownConsumptions() });
  expect(marks).toHaveLength(comparedMax);
});

/** Two instances that meet over the network. */
async function meeting() {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world, latency: { minMs: 1, maxMs: 1 } });
  const members = await makeMembers(ed25519Scheme, 2);
  const seen = new Set<string>();
  const start = async (at: number, name: string) => {
    const runtime = world.runtime(name);
    const server = serverWith(runtime, name, { shared: 20, own: 4_000, hasIds: true });
    const handler: RivalHandler = {
      records: server.comparisons,
      open: async () => 'none',
      answer: async () => 'unknown',
      conclude() {},
      unproved() {},
      begin: (_peer, instance) => (offer) => void seen.add(`${name} sees ${JSON.stringify(offer)} of ${instance}`),
    };
    // Only `a` dials.
    const endpoints = members.endpoints.map((endpoint) => (name === 'a' ? endpoint : { ...endpoint, addresses: [] }));
    const common = { scheme: ed25519Scheme, members, at, endpoints, runtime, transport: network.transport(name) };
    const { id } = await startPeers({ ...common, instance: name.repeat(22), rivals: () => handler });
    return { ...server, id };
  };
  const [b, a] = [await start(1, 'b'), await start(0, 'a')];
  return { world, a, b, seen };
}

it('compares over the network, and both sides see the offer of the other', async () => {
  const { world, a, b, seen } = await meeting();
  let counted: CountedUnits | undefined;
  void a.comparisons.unitsAt(b.id, question).then((found) => (counted = found));
  await world.run({ forMs: 2 * timing.roundMs, until: () => counted !== undefined });
  expect(counted).toMatchObject({ units: { length: 4_000 }, isComplete: true });
  expect([...seen]).toEqual([`b sees "none" of ${'a'.repeat(22)}`, `a sees "unknown" of ${'b'.repeat(22)}`]);
});

it('drops an answer that exceeds the limit of a meeting', { tags: 'slow' }, async () => {
  const { world, a, b } = await meeting();
  const units = Array.from({ length: peerLimits.meetingBytesMax / 8 }, (): [string, number] => ['request', 1]);
  b.comparisons.requestsOf = async () => ({ units, withoutId: 0, next: null });
  const inquiry = a.comparisons.unitsAt(b.id, question);
  await world.run({ forMs: 5_000 });
  expect(await inquiry).toMatchObject({ units: [], isComplete: false });
});
