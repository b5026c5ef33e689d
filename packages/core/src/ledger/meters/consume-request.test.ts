import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { LedgerFixture, sessionId, type TestFeature } from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';

const features = ['first', 'second'].map((name): TestFeature => ({ name, count: 10, metered: 'day' }));
const refund = (fixture: LedgerFixture, name: string) =>
  fixture.run({ kind: 'return', borrow: sessionId(`${name}-1`) }).events.map(({ kind }) => kind);

describe('a refund', () => {
  it('leaves the units of other consumptions used', () => {
    const fixture = new LedgerFixture(features);
    fixture.client('ann').consume('first', { count: 4 });
    fixture.client('bob').consume('first', { count: 3 });
    refund(fixture, 'ann');
    expect(fixture.pool('first')).toMatchObject({ inUse: 3 });
  });

  it.each([
    [15, 'first', []],
    [15, 'second', ['unconsumed']],
    [16, 'second', []],
  ])(
    'after midnight depends on whether ledger version %i still counts in the %s meter: %j',
    (ledgerVersion, name, events) => {
      // Version 15 drops the meters of a past period, but only one of them in this command.
      lowerLimits({ endsPerCommandMax: 1 });
      const fixture = new LedgerFixture(features, { ledgerVersion });
      fixture.pass(dayMs - 1);
      for (const feature of features) fixture.client(feature.name).consume(feature.name);
      fixture.atMs += 1;
      expect(refund(fixture, name)).toEqual(events);
    },
  );
});
