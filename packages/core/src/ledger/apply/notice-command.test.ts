import { expect, it } from 'vitest';
import { acknowledgementsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const features = [{ name: 'compare', count: 1 }];

function acknowledge(fixture: LedgerFixture, id: string, by = fixture.ledger.license()!.servers[0]!.key) {
  return fixture.reply({ kind: 'notice', id, acknowledged: { cause: 'a'.repeat(64), by, note: 'cancelled' } });
}

it('an acknowledgement is in the hash and the snapshot until it is forgotten', async () => {
  const fixture = new LedgerFixture(features);
  const before = fixture.ledger.hash();
  acknowledge(fixture, 'FEATURE_ENDED/1');
  expect(fixture.ledger.hash()).not.toBe(before);
  const copy = createLedger({ verifyLicense: () => {} });
  await copy.restore(fixture.ledger.snapshot());
  expect(copy.hash()).toBe(fixture.ledger.hash());
  expect(copy.acknowledgements()).toMatchObject([
    { id: 'FEATURE_ENDED/1', by: expect.stringContaining('admin.token of'), note: 'cancelled', atMs: fixture.atMs },
  ]);
  fixture.run({ kind: 'notice', id: 'FEATURE_ENDED/1' });
  expect(fixture.ledger.hash()).toBe(before);
});

it('acknowledgements need their ledger version and a known sender, and are limited', () => {
  const fixture = new LedgerFixture(features, { ledgerVersion: acknowledgementsVersion - 1 });
  expect(acknowledge(fixture, 'a')).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
  fixture.run({ kind: 'raiseVersion', ledgerVersion: acknowledgementsVersion });
  expect(acknowledge(fixture, 'a', 'nobody')).toMatchObject({ code: 'UNAUTHORIZED' });
  for (let n = 0; n < ledgerLimits.acknowledgementsMax; n++) acknowledge(fixture, `POOL_FULL/${n}`);
  expect(acknowledge(fixture, 'a')).toMatchObject({ code: 'TOO_MANY_ACKNOWLEDGEMENTS' });
  expect(acknowledge(fixture, 'POOL_FULL/0')).toEqual({ kind: 'ok' });
});
