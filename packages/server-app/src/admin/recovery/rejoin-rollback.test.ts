import type { LedgerSummary } from '@lic/core';
import { expect, it } from 'vitest';
import { rejoinRollbackWarning } from './rejoin-rollback.ts';

const cedar = { id: 'c', name: 'cedar', rank: 3, addresses: [] };
const permanent = /cedar uses ledger version 15\. After the rejoin, ash can't .* older than 1\.1\.0\.$/;

it.each([
  { own: 15, joined: 15, holdUpgrade: true, warning: undefined },
  { own: 0, joined: 15, holdUpgrade: false, warning: undefined },
  { own: 14, joined: 15, holdUpgrade: false, warning: permanent },
  { own: 0, joined: 15, holdUpgrade: true, warning: permanent },
])('from version $own to $joined, with a hold: $holdUpgrade', ({ own, joined, holdUpgrade, warning }) => {
  const parts = { options: { holdUpgrade }, ledger: { summary: () => ({ ledgerVersion: own }) as LedgerSummary } };
  const text = rejoinRollbackWarning(parts, 'ash', { server: cedar, instance: 'new', ledgerVersion: joined });
  expect(text).toEqual(warning && expect.stringMatching(warning));
});
