import { expect, it } from 'vitest';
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
