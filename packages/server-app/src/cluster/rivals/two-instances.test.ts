import { ed25519Scheme } from '@lic/core';
import { createMemoryConsensusService } from '@lic/testkit';
import { expect, it } from 'vitest';
import { startBeside, startPrimary } from '../../lifecycle/shared-servers.test.fixture.ts';
import { namedServers } from '../../sessions/testing/licenses.ts';
import { startPeers } from '../peers/peer-triad.test.fixture.ts';
import type { RivalHandler } from '../peers/rival-exchange.ts';
import type { Offer, RivalPriority } from '../peers/rival-priority.ts';

it('a later instance ends no seat of the one that grants, and grants none itself', async () => {
  const triad = await startPrimary();
  const ann = await triad.client('ann');
  const seat = await ann.hold();
  const stopBeats = ann.keepAlive();
  const service = createMemoryConsensusService({ runtime: triad.world.runtime('other service') });
  const later = await startBeside(triad, 'tertiary', { consensus: service.engine('tertiary') });
  await triad.until(() => later.inspect().ledger.summary().isYielding);
  stopBeats();

  const sentAway = { code: 'NOT_IN_CONTROL', control: { name: 'primary' } };
  ann.link = await triad.connect({ to: 'tertiary' });
  expect(await ann.heartbeat()).toMatchObject(sentAway);
  expect(await ann.resume()).toMatchObject(sentAway);
  expect(await ann.link.next('control')).toMatchObject({ state: 'in-control' });
  expect(await ann.resume(await triad.connect())).toMatchObject({ t: 'resumed', grants: [{ id: seat.id }] });

  // This client may have missed the answer to its first checkout, so its epoch is not ahead of any ledger.
  const bob = await triad.client('bob', { to: 'tertiary' });
  expect(await bob.resume()).toMatchObject(sentAway);
  expect(await bob.checkout()).toMatchObject({ denial: { code: 'OTHER_INSTANCE' } });
});

it('a leader describes its instance in each offer, and on a shared log yields until an administrator confirms', async () => {
  const triad = await startPrimary();
  const offers: Offer[] = [];
  const rival: RivalHandler = {
    open: async () => 'none',
    async answer(_peer, theirs) {
      offers.push(theirs);
      return typeof theirs === 'string' ? 'none' : { ...theirs, instance: 'other', servedMs: 1e9, isYielding: false };
    },
    conclude() {},
    unproved() {},
  };
  const identities = namedServers.map(({ identity }) => identity);
  const endpoints = namedServers.map(({ identity, address, ...named }) => ({
    ...named,
    id: identity.publicKey,
    addresses: [address],
  }));
  const { peers } = await startPeers({
    runtime: triad.world.runtime('rival'),
    transport: triad.network.transport('tertiary'),
    scheme: ed25519Scheme,
    members: { identities, endpoints },
    at: 2,
    endpoints: endpoints.map((endpoint) => ({ ...endpoint, addresses: [] })),
    instance: 'A'.repeat(22),
    rivals: () => rival,
  });
  const nextOffer = () => {
    offers.length = 0;
    return triad.until(() => offers.find((offer): offer is RivalPriority => typeof offer !== 'string'));
  };
  const granting = await nextOffer();
  expect(granting).toMatchObject({ isYielding: false, members: [1, 2, 3], voters: [1, 2, 3], isDissolving: true });
  expect(granting.cutFrom).toContain(2);
  expect(granting).not.toHaveProperty('quietMs');

  const secondary = await startBeside(triad, 'secondary');
  expect(await nextOffer()).toMatchObject({ isYielding: true, quietMs: expect.any(Number) });
  await triad.until(() => secondary.inspect().state === 'standby');
  const yielding = await nextOffer();
  expect(yielding).toMatchObject({ cutFrom: [] });
  expect(yielding).not.toHaveProperty('isDissolving');

  const noticeCodes = async () =>
    (await triad.during(triad.leader.server.status())).noticeDetails.map(({ code }) => code);
  await triad.during(peers.stop());
  triad.network.killHost('tertiary');
  const joined = await startBeside(triad, 'tertiary');
  await triad.until(() => joined.inspect().state === 'standby');
  await triad.pass();
  const { noticeDetails } = await triad.during(triad.leader.server.status());
  const advice = expect.stringContaining('lic recover --other-gone');
  expect(noticeDetails).toContainEqual(expect.objectContaining({ code: 'OTHER_INSTANCE', advice }));
  expect(await noticeCodes()).not.toContain('CHECKOUTS_CLOSED');
});
