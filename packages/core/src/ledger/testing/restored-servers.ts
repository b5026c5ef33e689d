import { expect } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import type { Ledger } from '../ledger.ts';
import type { LedgerFixture } from './ledger-fixture.ts';

const newServer = () => createLedger({ verifyLicense: () => undefined });

const viewsOf = (ledger: Ledger) => ({
  hash: ledger.hash(),
  pools: ledger.pools(),
  deadlineMs: ledger.nextDeadlineMs(),
  assignable: ledger.assignable(() => true),
});

/**
 * Replays the fixture's log, and before each command begins a snapshot that is written only after it. Every server that
 * is restored from one of them must then agree with the server that applied the whole log (I9). O(commands²).
 */
export async function expectRestoredServersAgree({ log }: LedgerFixture): Promise<void> {
  const steady = newServer();
  steady.apply(1, log[0]!);
  const restored: Ledger[] = [];
  for (let index = 2; index <= log.length; index++) {
    const bytes = log[index - 1]!;
    const hash = steady.hash();
    const chunks = steady.snapshot();
    const outcome = [steady.apply(index, bytes), viewsOf(steady)];
    const newest = newServer();
    await newest.restore(chunks);
    expect(newest.hash()).toBe(hash);
    restored.push(newest);
    for (const server of restored) expect([server.apply(index, bytes), viewsOf(server)]).toEqual(outcome);
  }
}
