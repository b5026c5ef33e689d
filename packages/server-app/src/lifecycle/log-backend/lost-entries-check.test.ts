import { timingProfiles } from '@lic/core/internal';
import { createLedger } from '@lic/core/internal/ledger';
import { type ConsensusState, LicError, type Runtime, silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import type { Json, PeerCalls } from '../../cluster/peers/peer-calls.ts';
import { consensusIn, viewIn } from '../../cluster/replica/server-status.test.fixture.ts';
import { LostEntriesCheck, type LostEntriesCheckParts } from './lost-entries-check.ts';

const hang = () => new Promise<never>(() => {});

/** A server with 3 records and one peer. Its disk and log hang. */
function partsIn(state: ConsensusState, runtime: Runtime): Omit<LostEntriesCheckParts, 'calls'> {
  const ledger = createLedger({ verifyLicense: () => undefined });
  const consensus = { ...consensusIn(state), readBarrier: hang };
  return {
    runtime,
    logger: silentLogger,
    timing: { ...timingProfiles.lan, roundMs: 100 },
    options: {},
    logRules: { isLogShared: true, canLoseEntriesUnnoticed: true },
    lastOwnRecord: async () => undefined,
    peers: { instance: 'triad', onChange() {}, peers: () => ['peer'], isUp: () => true },
    ledger: { ...ledger, usage: () => ({ ...ledger.usage(), records: 3, hash: 'third' }) },
    status: { onChange() {}, view: () => viewIn(state), consensus, isServing: false },
    suspensions: { isSuspended: false },
    usage: { hashOf: hang, open: hang },
    recover: hang,
  };
}

interface Condition {
  readonly isSuspended?: boolean;
  readonly isUp?: boolean;
  readonly state?: ConsensusState;
}

/** How often a fenced server sends its position in 5 s to a peer whose first calls fail with these codes. */
async function announcements(
  failures: string[],
  { isSuspended = false, isUp = true, state = 'fenced' }: Condition = {},
): Promise<number> {
  const world = createVirtualWorld({ seed: 1 });
  let count = 0;
  const call = async (_peer: string, method: string) => {
    if (method !== 'log.fenced') return [];
    const code = failures[count++];
    if (code !== undefined) throw new LicError(code, 'The call has failed.');
    return null;
  };
  new LostEntriesCheck({
    ...partsIn(state, world.runtime('fenced')),
    peers: { instance: 'triad', onChange() {}, peers: () => ['peer'], isUp: () => isUp },
    calls: { call, handle() {} },
    suspensions: { isSuspended },
  }).start();
  await world.run({ forMs: 5_000 });
  return count;
}

it('announces its position until the peer has it', async () => {
  expect(await announcements(['PEER_TIMEOUT', 'PEER_UNREACHABLE'])).toBe(3);
});

it('accepts that a starting server does not know the announcement', async () => {
  expect(await announcements(['METHOD_UNKNOWN'])).toBe(1);
});

it('announces nothing if it has suspended itself, since its state may be wrong', async () => {
  expect(await announcements([], { isSuspended: true })).toBe(0);
});

it.each<Condition>([{ state: 'standby' }, { isUp: false }])('announces nothing for %j', async (condition) => {
  expect(await announcements([], condition)).toBe(0);
});

/** A server whose peer answers with these positions. */
function hangingServer(state: ConsensusState, positions: readonly Json[] = []) {
  const world = createVirtualWorld({ seed: 1 });
  const handlers = new Map<string, Parameters<PeerCalls['handle']>[1]>();
  const check = new LostEntriesCheck({
    ...partsIn(state, world.runtime('leader')),
    calls: { call: async () => positions, handle: (method, handler) => void handlers.set(method, handler) },
  });
  return { world, handlers, check };
}

it("delays grants as soon as a peer's answer proves a loss", async () => {
  const { world, check } = hangingServer('in-control', [{ records: 3, hash: 'other', recoveredAtMs: 0 }]);
  check.start();
  await world.run({ forMs: 1_000 });
  expect(check.beforeProposing()).toBeDefined();
});

describe('a server whose disk and log hang while a fenced server announces a position', () => {
  function announced(records: number, hash: string, state: ConsensusState = 'in-control') {
    const { world, handlers, check } = hangingServer(state);
    const announce = () => void handlers.get('log.fenced')?.({ records, hash, recoveredAtMs: 0 }, 'peer');
    announce();
    return { world, check, announce };
  }

  it.each([
    ['is ahead of its log', 4, 'fourth', [true, true]],
    ['differs from its newest record', 3, 'other', [true, true]],
    ['is in its usage files', 2, 'second', [true, false]],
    ['is its own', 3, 'third', [false, false]],
  ])('delays grants for as long as necessary if the position %s', async (_, records, hash, areDelayed) => {
    const { world, check } = announced(records, hash);
    for (const isDelayed of areDelayed) {
      await world.run({ forMs: 3_000 });
      expect(check.beforeProposing() !== undefined).toBe(isDelayed);
    }
  });

  it('delays nothing as a standby', () => {
    expect(announced(4, 'fourth', 'standby').check.beforeProposing()).toBeUndefined();
  });

  it('releases delayed grants together if the announcement is repeated', async () => {
    const { world, check, announce } = announced(2, 'second');
    const released: string[] = [];
    void check.beforeProposing()?.then(() => released.push('first'));
    await world.run({ forMs: 3_950 });
    announce();
    void check.beforeProposing()?.then(() => released.push('second'));
    await world.run({ forMs: 60 });
    expect(released).toEqual(['first', 'second']);
  });
});
