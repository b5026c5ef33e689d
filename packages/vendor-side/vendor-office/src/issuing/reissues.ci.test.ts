import { expect, it } from 'vitest';
import type { JournalEntry, LicenseEntry, RevocationEntry } from '../journal/entries.ts';
import { journalOf } from '../journal/journal.ts';
import { salesOffice } from '../testing/sales-office.ts';
import { isGrantedAgain } from './reissues.ts';

const customer = 'acme';

/** The lines of a sale whose machine was revoked on 2026-01-11, and whose seats were then reissued. */
async function revokedAndReissued() {
  await using shop = await salesOffice();
  const { licenseId } = await shop.activate('pc');
  const revocation = await shop.sample.office.revoke({ customer, licenses: [licenseId] }, { confirmed: true });
  const { entry: reissue } = await shop.order({ reissue: true });
  const { entry: renewal } = await shop.order({ renew: '1y' });
  return { revocation, reissue, renewal };
}

/** Whether a revocation is lifted, for each direction in which git may have merged the two lines. */
function inBothOrders(revocation: RevocationEntry, reissue: LicenseEntry): boolean[] {
  const lines: JournalEntry[] = [revocation, reissue];
  return [lines, lines.toReversed()]
    .flatMap((merged) => [...journalOf(merged).customers.values()])
    .map((history) => isGrantedAgain(revocation, history));
}

it("a reissue does not lift another clone's revocation, however git merges them", async () => {
  const { revocation, reissue } = await revokedAndReissued();
  expect(inBothOrders(revocation, reissue)).toEqual([true, true]);
  expect(inBothOrders({ ...revocation, reason: 'in another clone' }, reissue)).toEqual([false, false]);
});

it('a reissue that 0.6.0 has recorded lifts the revocations up to its time', async () => {
  const { revocation, reissue } = await revokedAndReissued();
  const { afterRevocations: _, ...old } = reissue;
  expect(inBothOrders(revocation, { ...old, at: '2026-01-12T09:00:00Z' })).toEqual([true, true]);
  expect(inBothOrders(revocation, { ...old, at: '2026-01-10T09:00:00Z' })).toEqual([false, false]);
});

it('other orders list no revocations', async () => {
  const { reissue, renewal } = await revokedAndReissued();
  expect(reissue.afterRevocations).toHaveLength(1);
  expect(renewal).not.toHaveProperty('afterRevocations');
});
