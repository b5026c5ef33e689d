import { sha256Hex } from '@lic/core';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { LinkFailure } from '../../cluster/peers/link-failure.ts';
import type { Json } from '../../cluster/peers/peer-calls.ts';
import type { Offer } from '../../cluster/peers/rival-priority.ts';
import { usualFacts } from '../../cluster/replica/server-facts.test.fixture.ts';
import { cedar, partsOfAsh } from './recovery-parts.test.fixture.ts';
import { findRejoinTarget, type RejoinTargetParts } from './rejoin-target.ts';

it.each([
  [50, 2_000],
  [1_000, 6_000],
])('with rounds of %d ms, gives up on a silent server after %d ms', async (roundMs, searchMs) => {
  const world = createVirtualWorld({ seed: 1 });
  let looks = 0;
  const isUp = (): boolean => {
    if (++looks > 100) throw new Error('The search does not pause.');
    return false;
  };
  const ash = partsOfAsh(world.runtime('ash'));
  const parts = { ...ash, timing: { ...ash.timing, roundMs }, peers: { ...ash.peers, isUp } };
  let refusal: unknown;
  findRejoinTarget(parts, cedar).catch((error: unknown) => {
    refusal = error;
  });
  await world.run({ forMs: searchMs - 1 });
  expect(refusal).toBeUndefined();
  await world.run({ forMs: 2 });
  expect(refusal).toMatchObject({ code: 'REPAIR_NOT_POSSIBLE', details: { reason: 'NOT_REACHED' } });
});

interface Searched {
  readonly isLinked?: boolean;
  readonly failure?: LinkFailure;
  /** What cedar offers in a meeting. */
  readonly offer?: Offer;
  /** What it answers over a link, by method. */
  readonly answers?: Readonly<Record<string, Json>>;
}

/** The target or the error of a search for `cedar` by a server of the instance `old`. */
async function search({ isLinked = false, failure, offer, answers = {} }: Searched) {
  const world = createVirtualWorld({ seed: 1 });
  const ash = partsOfAsh(world.runtime('ash'));
  const parts: RejoinTargetParts = {
    ...ash,
    peers: { ...ash.peers, isUp: () => isLinked, isHeard: () => isLinked, failureOf: () => failure },
    calls: { ...ash.calls, call: async (_peer, method) => answers[method] ?? null },
  };
  const outcome = findRejoinTarget(parts, cedar).catch((error: unknown) => error);
  if (offer !== undefined) ash.sightings.note(cedar.id, 'new', offer);
  await world.run({ forMs: 10_000 });
  return outcome;
}

const refused = (reason: string) => ({ details: { reason } });

describe('a server without a link', () => {
  const old = { vendor: sha256Hex('acme'), instance: 'new', serial: 1, rank: 3, servedMs: 0, isYielding: true };
  const priority = { ...old, ledgerVersion: 15 };

  it.each<[string, Offer, object]>([
    ['is joined if it has a leader', priority, { server: cedar, instance: 'new' }],
    ['is not joined while it loses its quorum', { ...priority, isDissolving: true }, refused('OTHER_LEAVING')],
    ['is not joined if its release is too old', old, { code: 'PEER_TOO_OLD' }],
    ['is not joined without a leader', 'none', refused('NO_LEADER')],
    ['is not joined for another vendor', { ...priority, vendor: sha256Hex('x') }, refused('OTHER_VENDOR')],
  ])('%s', async (_, offer, outcome) => {
    expect(await search({ offer })).toMatchObject(outcome);
  });

  it('is not taken for a stopped one if it is refused as too old', async () => {
    const failure = { reason: 'too-old', address: 'mem://cedar:1', detail: '' } as const;
    expect(await search({ failure })).toMatchObject({ code: 'PEER_TOO_OLD' });
  });
});

describe('a server with a link', () => {
  function searchLinked(instance: string | null, state: string) {
    const common = { licenseHash: 'hash', isNew: false };
    const formed = instance && { formation: { instance, members: [{ id: cedar.id, incarnation: 'x' }] }, ...common };
    const answers = {
      'forming.state': { kind: formed === null ? 'empty' : 'formed', incarnation: 'x', formed, ...common },
      'status.facts': { ...usualFacts('standby'), state },
    };
    return search({ isLinked: true, answers });
  }

  it.each(['in-control', 'standby'])('is joined if it is %s in another instance', async (state) => {
    expect(await searchLinked('new', state)).toEqual({ server: cedar, instance: 'new', ledgerVersion: 15 });
  });

  it.each([
    ['old', 'in-control', 'SAME_INSTANCE'],
    ['new', 'isolated', 'NO_LEADER'],
    [null, 'forming', 'NO_LEADER'],
  ])('is not joined if its instance is %s and it is %s', async (instance, state, reason) => {
    expect(await searchLinked(instance, state)).toMatchObject(refused(reason));
  });
});
