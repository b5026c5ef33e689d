import { expect, it } from 'vitest';
import { LedgerFixture, type TestFeature } from '../testing/ledger-fixture.ts';

const named = (version: string): TestFeature => ({
  name: 'cad',
  version,
  count: 1,
  named: { changesMax: 1, per: 'year' },
});

it("counts a user's seat as assigned when it is merged with their freed seat of the next version", () => {
  const fixture = new LedgerFixture([named('1.0'), named('2.0')]);
  for (const version of ['1.0', '2.0']) fixture.run({ kind: 'name', feature: 'cad', version, user: 'ann' });
  fixture.run({ kind: 'name', feature: 'cad', version: '2.0', free: 'ann' });
  fixture.install([named('2.0')]);
  expect(fixture.reply({ kind: 'name', feature: 'cad', user: 'bob' })).toMatchObject({ code: 'SEATS_TAKEN' });
});

it('keeps both seats of a user if one moves into the pool that the other leaves', () => {
  const fixture = new LedgerFixture([named('1.5')]);
  for (const version of ['1.0', '2.0']) {
    fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
    fixture.install([named(version)]);
  }
  const versions = () => [...fixture.ledger.namedSeats()].map(({ version }) => version);
  expect(versions()).toEqual(['1.5', '2.0']);
  fixture.install([named('1.0'), named('2.0')]);
  expect(versions()).toEqual(['2.0', '1.0']);
});
