import { expect, it } from 'vitest';
import { changedSettingsVersion, frozenWaitVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { defaultHoldMs, LedgerFixture, testSettings } from '../testing/ledger-fixture.ts';

const features = [
  { name: 'cad', count: 1 },
  { name: 'quick', count: 1, leaseSeconds: 10 },
];
const [quickHoldMs, hourHoldMs] = [11_100, 3_637_000];

it.each([
  [frozenWaitVersion - 1, []],
  // The whole wait begins later.
  [frozenWaitVersion, [{ inMs: quickHoldMs + hourHoldMs - defaultHoldMs, features: ['quick'] }]],
  [changedSettingsVersion, [{ inMs: quickHoldMs, features: ['quick'] }]],
])('previews a recovery by a server with a longer lease under ledger version %i', (ledgerVersion, earlier) => {
  const { ledger } = new LedgerFixture(features, { ledgerVersion });
  expect(ledger.openingTimesAfterRecovery({ leaseMs: 3_600_000 })).toEqual({ earlier, othersInMs: hourHoldMs });
});

it('stores a shorter wait only for the features that open before the others', () => {
  const fixture = new LedgerFixture(features);
  const shorterMs = new Map([['quick', quickHoldMs]]);
  fixture.run({ kind: 'recover' });
  expect(fixture.ledger.openingWait()).toEqual({ longestMs: defaultHoldMs, shorterMs, waitedMs: 0 });
  fixture.run({ kind: 'prolongWait', settings: { ...testSettings, leaseMs: 3_600_000 } });
  expect(fixture.ledger.openingWait()).toEqual({ longestMs: hourHoldMs, shorterMs, waitedMs: 0 });
});

it('previews no wait before the triad is formed', () => {
  const ledger = createLedger({ verifyLicense: () => undefined });
  expect(ledger.openingTimesAfterRecovery({ leaseMs: 3_600_000 })).toEqual({ earlier: [], othersInMs: 0 });
});
