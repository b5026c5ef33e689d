import { LedgerFixture } from '@lic/core/internal/testing';
import { silentLogger } from '@lic/interfaces';
import { createVirtualWorld } from '@lic/testkit';
import { expect, it } from 'vitest';
import type { ClientLink } from '../../edge/clients/client-link.ts';
import { SessionTable } from '../table/session-table.ts';
import { SeatAssigner } from './seat-assigner.ts';

function queuedFixture(): LedgerFixture {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const holder = fixture.client('holder');
  const grant = holder.take('compare');
  for (const name of ['head', 'second']) fixture.client(name).checkout('compare', { waitMs: 600_000 });
  holder.checkin(grant);
  return fixture;
}

/**
 * A new term with a free seat, and a queue in which only the second session is bound. Returns when that one is served,
 * in ms since the term began.
 */
async function servedPastHead(overloadedMs: number, haltedMs = 0): Promise<number> {
  const world = createVirtualWorld({ seed: 1 });
  const runtime = world.runtime('server');
  const beganMs = runtime.monotonic();
  const sinceMs = (): number => runtime.monotonic() - beganMs;
  let servedMs = Number.NaN;
  const fixture = queuedFixture();
  const { ledger } = fixture;
  const second = fixture.client('second').session;
  const table = new SessionTable({ userOf: () => undefined });
  table.bind(second, { isOpen: true } as ClientLink, 1);
  const assigner = new SeatAssigner({
    runtime,
    logger: silentLogger,
    ledger,
    table,
    clock: { stampMs: () => ledger.summary().licenseTimeMs },
    ruleChanges: { areInFlight: false },
    signerGuard: { admits: () => true },
    isHalted: () => sinceMs() < haltedMs,
    isOverloaded: () => sinceMs() < overloadedMs,
    propose: async (command) => {
      servedMs = sinceMs();
      const result = fixture.run(command);
      queueMicrotask(() => assigner.applied(result.events));
      return result;
    },
  });
  assigner.bound(second);
  await world.run({ forMs: 120_000 });
  assigner.stop();
  return servedMs;
}

it('waits a second for the head of a queue in a new term', async () => {
  expect(await servedPastHead(0)).toBe(1_000);
});

it('waits up to a minute while clients are backlogged, since the head may be among them', async () => {
  expect(await servedPastHead(9_500)).toBe(10_000);
  expect(await servedPastHead(Infinity)).toBe(60_000);
});

it('assigns nothing while checkouts are halted, and continues within a second afterwards', async () => {
  expect(await servedPastHead(0, 5_500)).toBe(6_000);
});
