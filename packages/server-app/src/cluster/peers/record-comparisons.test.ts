import { ed25519Scheme, sha256Hex } from '@lic/core';
import type { Runtime } from '@lic/interfaces';
import type { ServerState } from '@lic/protocol';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import { consumptionLimits, firstConsumptions } from './first-consumptions.ts';
import { makeMembers, startPeers } from './peer-triad.test.fixture.ts';
import { type Fork, RecordComparisons } from './record-comparisons.ts';
import type { RivalHandler } from './rival-exchange.ts';

const { inAnswerMax, comparedMax } = consumptionLimits;
const timing = { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 };
const at = '2026-06-01T00:00:00.000Z';

/** A server whose usage record has `shared` consumptions like every other, and then `own` ones. */
function serverWith(
  runtime: Runtime,
  name: string,
  { shared, own }: { readonly shared: number; readonly own: number },
) {
  const records = Array.from({ length: shared + own }, (_, index) => {
    const user = `${index < shared ? 'all' : name} ${index}`;
    return { n: index + 1, at, kind: 'consumed', feature: 'render', count: 1, user, hash: sha256Hex(user) };
  });
  const lines = records.map((record) => JSON.stringify(record));
  const view: { state: ServerState } = { state: 'in-control' };
  const comparisons = new RecordComparisons({
    runtime,
    timing,
    ledger: { usage: () => ({ records: lines.length, hash: '', unsigned: 0, unsignedSinceMs: 0 }) },
    status: { view: () => view },
    usage: () => ({
      open: async () => ({ first: 1, records: lines.length }),
      read: async (from) => ({ lines: lines.slice(from - 1) }),
      hashOf: async (n) => records[n - 1]?.hash,
    }),
  });
  return { comparisons, view, ownConsumptions: () => firstConsumptions(lines.slice(shared)) };
}

/** `ash` begins to compare its record with that of `cedar`, which has `own` consumptions after the 20 shared ones. */
async function comparing(own: number) {
  const world = createVirtualWorld({ seed: 1 });
  const ash = serverWith(world.runtime('ash'), 'ash', { shared: 20, own: 13 });
  const cedar = serverWith(world.runtime('cedar'), 'cedar', { shared: 20, own });
  const ended = ash.comparisons.compareWith('cedar').then((fork) => ({ fork, atMs: world.nowMs }));
  await world.run({ forMs: 250 });
  const outcome = async () => (await Promise.all([ended, world.run()]))[0];
  return { ash, cedar, outcome };
}

it.each([0, inAnswerMax, inAnswerMax + 1])(
  'finds the last shared record and the %i consumptions after it, within a round of the meeting',
  async (own) => {
    const { ash, cedar, outcome } = await comparing(own);
    await ash.comparisons.ask('cedar', cedar.comparisons);
    const fork = { low: 20, isShared: true, high: 21, consumptions: cedar.ownConsumptions() };
    expect(await outcome()).toEqual({ fork, atMs: 300 });
  },
);

it('takes a limited number of consumptions', async () => {
  const { ash, cedar, outcome } = await comparing(inAnswerMax);
  const page = cedar.ownConsumptions();
  await ash.comparisons.ask('cedar', {
    marksOf: (numbers) => cedar.comparisons.marksOf(numbers),
    consumptionsOf: async ({ skip }) => (skip < 2 * comparedMax ? page : []),
  });
  expect((await outcome()).fork?.consumptions).toHaveLength(comparedMax);
});

it('goes on in a later meeting if the peer is catching up', async () => {
  const { ash, cedar, outcome } = await comparing(3);
  cedar.view.state = 'learner';
  await ash.comparisons.ask('cedar', cedar.comparisons);
  cedar.view.state = 'standby';
  await ash.comparisons.ask('cedar', cedar.comparisons);
  expect((await outcome()).fork).toMatchObject({ low: 20, consumptions: cedar.ownConsumptions() });
});

it('gives up after 5 s if it meets only other servers', async () => {
  const { ash, cedar, outcome } = await comparing(3);
  await ash.comparisons.ask('birch', cedar.comparisons);
  expect(await outcome()).toEqual({ fork: undefined, atMs: 5_000 });
});

it('compares over the network, and both sides see the offer of the other', async () => {
  const world = createVirtualWorld({ seed: 1 });
  const network = createMemoryNetwork({ world, latency: { minMs: 1, maxMs: 1 } });
  const members = await makeMembers(ed25519Scheme, 2);
  const seen = new Set<string>();
  const start = async (at: number, name: string) => {
    const runtime = world.runtime(name);
    const server = serverWith(runtime, name, { shared: 2, own: 3 });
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
  let fork: Fork | undefined;
  void a.comparisons.compareWith(b.id).then((found) => (fork = found));
  await world.run({ forMs: 2 * timing.roundMs, until: () => fork !== undefined });
  expect(fork).toMatchObject({ low: 2, consumptions: b.ownConsumptions() });
  expect([...seen]).toEqual([`b sees "none" of ${'a'.repeat(22)}`, `a sees "unknown" of ${'b'.repeat(22)}`]);
});
