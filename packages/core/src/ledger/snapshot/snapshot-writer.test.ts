import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

it('writes the borrows that a step has ended, so that a reset on a restored server counts them again', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } }]);
  fixture.client('ann').borrow('cad');
  fixture.step(dayMs, 'agreed');
  await fixture.ledger.restore(fixture.ledger.snapshot());
  fixture.reset(dayMs);
  expect(fixture.pool('cad')).toMatchObject({ borrowed: 1 });
});
