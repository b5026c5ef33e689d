import type { LedgerResult } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { describe, expect, it } from 'vitest';
import { extensionFor, LeaseExtender } from './lease-extender.ts';

const leaseMs = 60_000;
const holdMs = 73_000;

/** An extender whose proposals are applied at once. */
function extender() {
  const world = createVirtualWorld({ seed: 1 });
  const clients = { returnMs: 0 };
  const ledger = { extensionMs: 0 };
  const leases = new LeaseExtender({
    runtime: world.runtime('server'),
    logger: silentLogger,
    returnMs: () => clients.returnMs,
    propose: async (command) => {
      if (command.kind === 'extendLeases') ledger.extensionMs = command.byMs;
      return { reply: { kind: 'ok' }, events: [], lines: [] } satisfies LedgerResult;
    },
    ledger: {
      summary: () => ({ settings: { leaseMs }, ledgerVersion: 99 }),
      leaseExtensionMs: () => ledger.extensionMs,
      longestHoldMs: () => holdMs + ledger.extensionMs,
    },
  });
  leases.start();
  return { world, clients, ledger, leases };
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
});
