import { sha256Hex } from '@lic/core';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { findRejoinTarget, type RejoinTargetParts } from './rejoin-target.ts';

const cedar = { id: 'c', name: 'cedar', rank: 3, addresses: [] };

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
  const parts = {
    runtime: world.runtime('ash'),
    timing: { roundMs },
    self: 'a',
    roster: { nameOf: () => 'ash' },
    peers: { isUp, isHeard: () => false, failureOf: () => undefined },
    sightings: { since: () => undefined },
  };
  let refusal: unknown;
  findRejoinTarget(parts as unknown as RejoinTargetParts, cedar).catch((error: unknown) => {
    refusal = error;
  });
  await world.run({ forMs: searchMs - 1 });
  expect(refusal).toBeUndefined();
  await world.run({ forMs: 2 });
  expect(refusal).toMatchObject({ code: 'REPAIR_NOT_POSSIBLE', details: { reason: 'NOT_REACHED' } });
});

/** The target or the error of a search for `cedar` by a server of the instance `old`. */
async function search({ isUp = false, isHeard = false, sighting = undefined as object | undefined, answers = {} }) {
  const world = createVirtualWorld({ seed: 1 });
  const parts = {
    runtime: world.runtime('ash'),
    timing: { roundMs: 1_000 },
    self: 'a',
    roster: { nameOf: () => 'ash' },
    license: { initial: { license: { vendor: 'acme' } } },
    peers: { instance: 'old', isUp: () => isUp, isHeard: () => isHeard, failureOf: () => undefined },
    sightings: { since: () => sighting },
    calls: { call: async (_peer: string, method: keyof typeof answers) => answers[method] },
  };
  const outcome = findRejoinTarget(parts as unknown as RejoinTargetParts, cedar).catch((error: unknown) => error);
  await world.run({ forMs: 10_000 });
  return outcome;
}

const refused = (reason: string) => ({ details: { reason } });

describe('a server without a link', () => {
  const priority = { vendor: sha256Hex('acme'), instance: 'new', isYielding: true };

  it.each([
    ['is joined if it has a leader', { priority }, { server: cedar, instance: 'new' }],
    [
      'is not joined while it loses its quorum',
      { priority: { ...priority, isDissolving: true } },
      refused('OTHER_LEAVING'),
    ],
    ['is not joined without a leader', {}, refused('NO_LEADER')],
    [
      'is not joined for another vendor',
      { priority: { ...priority, vendor: sha256Hex('x') } },
      refused('OTHER_VENDOR'),
    ],
  ])('%s', async (_, sighting, outcome) => {
    expect(await search({ sighting })).toMatchObject(outcome);
  });
});

describe('a server with a link', () => {
  function searchLinked(instance: string | null, state: string) {
    const common = { licenseHash: 'hash', isNew: false };
    const formed = instance && { formation: { instance, members: [{ id: 'c', incarnation: 'x' }] }, ...common };
    const facts = { pid: null, version: null, lastApplied: 1, stateHash: '', hashNotes: [], clockAlarm: false };
    const answers = {
      'forming.state': { kind: formed === null ? 'empty' : 'formed', incarnation: 'x', formed, ...common },
      'status.facts': { state, trouble: null, notices: [], ...facts },
    };
    return search({ isUp: true, isHeard: true, answers });
  }

  it.each(['in-control', 'standby'])('is joined if it is %s in another instance', async (state) => {
    expect(await searchLinked('new', state)).toEqual({ server: cedar, instance: 'new' });
  });

  it.each([
    ['old', 'in-control', 'SAME_INSTANCE'],
    ['new', 'isolated', 'NO_LEADER'],
    [null, 'forming', 'NO_LEADER'],
  ])('is not joined if its instance is %s and it is %s', async (instance, state, reason) => {
    expect(await searchLinked(instance, state)).toMatchObject(refused(reason));
  });
});
