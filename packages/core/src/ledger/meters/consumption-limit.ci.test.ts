import { expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';

it('denies more consumptions than are remembered, until one is forgotten', { timeout: 180_000 }, () => {
  const fixture = new LedgerFixture([{ name: 'render', count: 1_000_000, metered: 'month' }]);
  const ann = fixture.client('ann');
  ann.consume('render');
  fixture.atMs += 1000;
  for (let i = 1; i < ledgerLimits.consumptionsMax; i++) {
    ann.awaited = ann.seq + 1;
    ann.consume('render', { consumption: i.toString(36).padStart(22, '0') });
  }
  ann.awaited = ann.seq + 1;
  expect(ann.consume('render')).toMatchObject({
    denial: { code: 'TOO_MANY_CONSUMPTIONS', earliestMs: startMs + ledgerLimits.consumptionRememberedMs },
  });
  fixture.atMs = startMs + ledgerLimits.consumptionRememberedMs;
  expect(ann.consume('render').kind).toBe('consumed');
});
