import { expect, it } from 'vitest';
import { lastingYieldVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { defaultHoldMs, LedgerFixture, startMs, testSettings } from '../testing/ledger-fixture.ts';

const features = [{ name: 'cad', count: 1 }];

it('restores when the expiry of a role was set', async () => {
  const fixture = new LedgerFixture(features);
  fixture.run({ kind: 'admin', name: 'ann', right: { key: 'key', role: 'viewer', untilMs: startMs + 1000 } });
  await fixture.ledger.restore(fixture.ledger.snapshot());
  expect(fixture.ledger.roleSinceMs?.('key')).toBe(startMs);
});

it('lets a restored server wait after a recovery for the leases of the earlier settings', async () => {
  const fixture = new LedgerFixture(features);
  fixture.run({ kind: 'configure', settings: { ...testSettings, leaseMs: 10_000 } });
  await fixture.ledger.restore(fixture.ledger.snapshot());
  fixture.run({ kind: 'recover' });
  expect(fixture.ledger.closedForMs('cad', 0)).toBe(defaultHoldMs);
});

it('has the state hash of released servers before the triad is formed', () => {
  expect(createLedger({ verifyLicense: () => undefined }).hash()).toBe('3a7273a7cabff9a31f29f9e7de3b740d');
});

it('has the state hash of released servers while it yields under a ledger version without rivals', () => {
  const cad = { name: 'cad', count: 1, borrow: { longestSeconds: 7200, countMax: 1 } };
  const fixture = new LedgerFixture([cad], { ledgerVersion: lastingYieldVersion - 1 });
  fixture.run({ kind: 'yield', on: true });
  expect(fixture.ledger.hash()).toBe('b09f0eaa81d9aba064de99bb74893cc7');
});
