import type { LedgerSummary } from '@lic/core';
import { expect, it } from 'vitest';
import { rejoinRollbackWarning } from './rejoin-rollback.ts';

const cedar = { id: 'c', name: 'cedar', rank: 3, addresses: [] };
const permanent = /cedar uses ledger version 15\. After the rejoin, ash can't .* older than 1\.0\.0\.$/;
const temporary = /^Until ash has caught up .* older than 1\.0\.0\.$/;
const unknown = /^cedar does not report its ledger version\..* Until ash has caught up/;

it.each([
  { own: 15, joined: 15, holdUpgrade: true, warning: undefined },
  { own: 15, joined: undefined, holdUpgrade: false, warning: undefined },
  { own: 0, joined: 15, holdUpgrade: false, warning: undefined },
  { own: 14, joined: 15, holdUpgrade: false, warning: permanent },
  { own: 0, joined: 15, holdUpgrade: true, warning: permanent },
  { own: 14, joined: 14, holdUpgrade: false, warning: temporary },
  { own: 13, joined: 14, holdUpgrade: true, warning: /older than 0\.9\.0\. Until ash has caught up/ },
  { own: 14, joined: undefined, holdUpgrade: false, warning: unknown },
  { own: 0, joined: undefined, holdUpgrade: true, warning: unknown },
])('from version $own to $joined, with a hold: $holdUpgrade', ({ own, joined, holdUpgrade, warning }) => {
  const parts = { options: { holdUpgrade }, ledger: { summary: () => ({ ledgerVersion: own }) as LedgerSummary } };
  const text = rejoinRollbackWarning(parts, 'ash', { server: cedar, instance: 'new', ledgerVersion: joined });
  expect(text).toEqual(warning && expect.stringMatching(warning));
});
