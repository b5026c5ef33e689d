import type { Denial } from '@lic/core';
import { defaultSettings } from '@lic/core/internal';
import { recoverVersion } from '@lic/core/internal/ledger';
import { LedgerFixture } from '@lic/core/internal/testing';
import { silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it, vi } from 'vitest';
import { ownBehaviour } from '../lifecycle/composition/own-behaviour.ts';
import { LeadershipTerm } from './leadership-term.ts';

const holdMs = 10_000;
const commitMs = 1_000;

/** A new leader whose checkouts are closed. `proposed` has the kinds of its commands, and `failing` those that fail. */
function waitingLeader() {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('leader');
  const proposed: string[] = [];
  const failing = new Set<string>();
  const done = vi.fn<() => Promise<void>>(async () => {});
  let isOpen = false;
  const { ledger } = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion: recoverVersion });
  const term = new LeadershipTerm({
    runtime,
    logger: silentLogger,
    options: { settings: defaultSettings },
    license: { initial: { texts: [''], hash: '' } },
    ledger: {
      ...ledger,
      summary: () => ({ ...ledger.summary(), isOpen }),
      longestHoldMs: () => holdMs,
      closedForMs: (_feature, waitedMs) => holdMs - waitedMs,
    },
    clock: { stampMs: () => 0 },
    status: { isServing: false, changed() {} },
    isNew: false,
    recovery: { isDue: () => false, done },
    hooks: ownBehaviour.termHooks(),
    rivals: { lead: () => undefined, stop() {}, isYielding: false, yieldingEnded() {}, recoveredMs: undefined },
    versionKnownByAll: async () => recoverVersion,
    createSessions: () => ({ stop() {} }),
    async propose({ kind }) {
      proposed.push(kind);
      await sleep(runtime, commitMs);
      if (failing.has(kind)) throw new Error('The log is busy.');
      isOpen = kind === 'opened';
      return { reply: { kind: 'ok' }, events: [], lines: [] };
    },
  });
  term.gained(1);
  return { term, proposed, failing, done, pass: (forMs: number) => world.run({ forMs }) };
}

it('does not open while a recovery is being committed, but one longest hold later', async () => {
  const { term, proposed, pass } = waitingLeader();
  await pass(holdMs - commitMs / 2);
  await Promise.all([term.recover(), pass(holdMs)]);
  expect(proposed).toEqual(['recover']);
  await pass(2 * commitMs);
  expect(proposed).toEqual(['recover', 'opened']);
});

it('does not repeat a failed opening after a recovery has begun', async () => {
  const { term, proposed, failing, pass } = waitingLeader();
  failing.add('opened');
  await pass(holdMs + commitMs / 2);
  await Promise.all([term.recover(), pass(holdMs)]);
  expect(proposed).toEqual(['opened', 'recover']);
});

it('waits from the last of two overlapping recoveries', async () => {
  const { term, proposed, pass } = waitingLeader();
  const first = term.recover();
  await pass(commitMs / 2);
  await Promise.all([first, term.recover(), pass(holdMs + 0.9 * commitMs)]);
  expect(proposed).toEqual(['recover', 'recover']);
});

it('opens after a recovery that has failed after its commit', async () => {
  const { term, proposed, done, pass } = waitingLeader();
  await pass(2 * holdMs);
  done.mockRejectedValue(new Error('The disk is full.'));
  await Promise.all([expect(term.recover()).rejects.toThrow('full'), pass(2 * holdMs)]);
  expect(proposed).toEqual(['opened', 'recover', 'opened']);
});

it('does not open if its term ends during a recovery', async () => {
  const { term, proposed, pass } = waitingLeader();
  const recovering = term.recover();
  term.lost(1);
  await Promise.all([recovering, pass(2 * holdMs)]);
  expect(proposed).toEqual(['recover']);
});

it('promises no seat at the opening if the ledger has promised none', () => {
  const denial: Denial = { code: 'NOT_OPEN_YET', feature: 'cad', requested: 1, message: '', leftMs: 0 };
  expect(waitingLeader().term.withOpeningTime(denial)).toEqual({ ...denial, leftMs: holdMs });
});
