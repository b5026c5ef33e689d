import type { LedgerResult } from '@lic/core';
import { leaseExtensionVersion } from '@lic/core/internal/ledger';
import { silentLogger } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { hourMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { extensionFor, LeaseExtender } from './lease-extender.ts';

const leaseMs = 60_000;
const holdMs = 73_000;
const stepMs = 10_000;

/**
 * The license's longest hold before and after a reload, and the reclaim timeout of the only session. Default: `holdMs`.
 */
interface Holds {
  readonly fromMs?: number;
  readonly toMs?: number;
  readonly reloadAtMs?: number;
  readonly sessionHoldMs?: number;
}

/** An extender whose proposals are applied after `commitMs`. `proposed` has their extensions. */
function extender({ commitMs = 0, ledgerVersion = leaseExtensionVersion } = {}) {
  const world = createVirtualWorld({ seed: 1 });
  const clients = { returnMs: 0 };
  /** `holdMs` is that of the license. The only session may have a grant from an earlier license. */
  const ledger = { extensionMs: 0, holdMs, sessionHoldMs: holdMs };
  const proposed: number[] = [];
  const runtime = world.runtime('server');
  const leases = new LeaseExtender({
    runtime,
    logger: silentLogger,
    returnMs: () => clients.returnMs,
    propose: async (command) => {
      if (command.kind !== 'extendLeases') throw new Error(`Unexpected command: ${command.kind}.`);
      proposed.push(command.byMs);
      await sleep(runtime, commitMs);
      ledger.extensionMs = command.byMs;
      return { reply: { kind: 'ok' }, events: [], lines: [] } satisfies LedgerResult;
    },
    ledger: {
      summary: () => ({ settings: { leaseMs }, ledgerVersion }),
      leaseExtensionMs: () => ledger.extensionMs,
      longestHoldMs: () => ledger.holdMs + ledger.extensionMs,
      sessionIds: () => ['s1'].values(),
      session: () => ({ holdMsMax: ledger.sessionHoldMs + ledger.extensionMs }),
    },
  });
  leases.start();
  return { world, clients, ledger, leases, proposed };
}

describe('the extension of leases', () => {
  it('is zero while all clients can reconnect in a quarter of the lease, and whole leases otherwise', () => {
    expect([0, 15_000, 15_001, 30_000, 40_000, 1e9].map((returnMs) => extensionFor(returnMs, leaseMs))).toEqual([
      0, 0, 60_000, 60_000, 120_000, 600_000,
    ]);
  });

  it('is announced to clients only after it is logged', async () => {
    const { world, clients, ledger, leases } = extender();
    clients.returnMs = 40_000;
    expect(leases.extensionMs).toBe(0);
    await world.run({ forMs: 2_000 });
    expect([ledger.extensionMs, leases.extensionMs]).toEqual([120_000, 120_000]);
  });

  it('stays while many clients reconnect, and a reduction is announced long before it is logged', async () => {
    const { world, clients, ledger, leases } = extender();
    clients.returnMs = 40_000;
    await world.run({ forMs: 2_000 });
    clients.returnMs = 0;
    const longestHoldMs = holdMs + 120_000;
    await world.run({ forMs: longestHoldMs - 2_000 });
    expect([ledger.extensionMs, leases.extensionMs]).toEqual([120_000, 120_000]);
    await world.run({ forMs: 4_000 });
    expect([ledger.extensionMs, leases.extensionMs]).toEqual([120_000, 0]);
    await world.run({ forMs: longestHoldMs - 6_000 });
    expect(ledger.extensionMs).toBe(120_000);
    await world.run({ forMs: 6_000 });
    expect(ledger.extensionMs).toBe(0);
  });

  it('is announced in full again if the clients return before it was lowered', async () => {
    const { world, clients, ledger, leases } = extender();
    clients.returnMs = 40_000;
    await world.run({ forMs: 2_000 });
    clients.returnMs = 0;
    await world.run({ forMs: holdMs + 130_000 });
    expect(leases.extensionMs).toBe(0);
    clients.returnMs = 40_000;
    await world.run({ forMs: 1_000 });
    expect(leases.extensionMs).toBe(120_000);
    await world.run({ forMs: 600_000 });
    expect(ledger.extensionMs).toBe(120_000);
  });

  it('is proposed once, and counts as changing until it is logged', async () => {
    const { world, clients, leases, proposed } = extender({ commitMs: 5_000 });
    await world.run({ forMs: 2_000 });
    clients.returnMs = 40_000;
    await world.run({ forMs: 4_000 });
    expect([leases.isChanging, leases.extensionMs]).toEqual([true, 0]);
    await world.run({ forMs: 10_000 });
    expect([leases.isChanging, leases.extensionMs]).toEqual([false, 120_000]);
    expect(proposed).toEqual([120_000]);
  });

  it('is not proposed while a server may not know the command', async () => {
    const { world, clients, proposed } = extender({ ledgerVersion: leaseExtensionVersion - 1 });
    clients.returnMs = 40_000;
    await world.run({ forMs: 2_000 });
    expect(proposed).toEqual([]);
  });

  it.each([
    ['some clients return', [0, 30_000], [120_000, 60_000]],
    ['further clients leave', [30_000, 0], [120_000, 60_000, 0]],
  ])('ends at what is needed if %s while it is being lowered', async (_, returnTimes, expected) => {
    const { world, clients, proposed } = extender();
    for (const returnMs of [40_000, ...returnTimes]) {
      clients.returnMs = returnMs;
      await world.run({ forMs: 10_000 });
    }
    await world.run({ forMs: 700_000 });
    expect(proposed).toEqual(expected);
  });

  it.each<[string, Holds]>([
    ['a reload shortens the longest hold meanwhile', { fromMs: 600_000, reloadAtMs: 380_000 }],
    ['a reload lengthens the longest hold meanwhile', { toMs: 600_000, reloadAtMs: 100_000 }],
    ['a grant from before a reload has a longer hold', { sessionHoldMs: 300_000 }],
    ['a grant from before a reload has a much longer hold', { sessionHoldMs: 1_000_000 }],
  ])('is lowered only after the last lease that has it, if %s', async (_, holds) => {
    const { fromMs = holdMs, toMs = holdMs, reloadAtMs, sessionHoldMs = holdMs } = holds;
    const { world, clients, ledger, leases } = extender();
    ledger.holdMs = fromMs;
    ledger.sessionHoldMs = sessionHoldMs;
    clients.returnMs = 40_000;
    await world.run({ forMs: 2_000 });
    clients.returnMs = 0;
    let nowMs = 0;
    let heldUntilMs = 0;
    for (; ledger.extensionMs > 0 && nowMs < hourMs; nowMs += stepMs) {
      if (nowMs === reloadAtMs) ledger.holdMs = toMs;
      const answeredHoldMs = Math.max(ledger.holdMs, sessionHoldMs) + leases.extensionMs;
      if (leases.extensionMs > 0) heldUntilMs = Math.max(heldUntilMs, nowMs + answeredHoldMs);
      await world.run({ forMs: stepMs });
    }
    expect(ledger.extensionMs).toBe(0);
    expect(heldUntilMs).toBeGreaterThan(0);
    expect(nowMs).toBeGreaterThanOrEqual(heldUntilMs);
  });
});
