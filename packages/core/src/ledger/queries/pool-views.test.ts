import { expect, it } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, licenseText } from '../testing/ledger-fixture.ts';

const cad = { name: 'cad', count: 2, borrow: { longestSeconds: 3600, countMax: 1 } };
const render = { name: 'render', count: 5, metered: 'day' } as const;

it("lists a feature's own pools, and a removed one while it has grants", () => {
  const fixture = new LedgerFixture([cad, { ...cad, version: '2.0' }, render]);
  const versions = () => fixture.ledger.poolsOf('cad').map(({ version }) => version);
  expect(versions()).toEqual(['1.0', '2.0']);
  const ann = fixture.client('ann');
  ann.take('cad');
  fixture.install([render]);
  expect(versions()).toEqual(['1.0']);
  ann.goodbye();
  expect(versions()).toEqual([]);
});

it('counts neither borrowed seats nor used units as held', () => {
  const fixture = new LedgerFixture([cad, render]);
  const ann = fixture.client('ann');
  ann.borrow('cad');
  ann.consume('render');
  expect(fixture.ledger.areSeatsHeld()).toBe(false);
  ann.take('cad');
  expect(fixture.ledger.areSeatsHeld()).toBe(true);
});

it('knows which features the active license has', () => {
  expect(createLedger({ verifyLicense: () => undefined }).isLicensed('cad')).toBe(false);
  const fixture = new LedgerFixture([cad]);
  const licensed = () => ['cad', 'render'].filter((name) => fixture.ledger.isLicensed(name));
  expect(licensed()).toEqual(['cad']);
  fixture.install([render]);
  expect(licensed()).toEqual(['render']);
});

it('does not list a removed pool that only remembers its named users', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, named: { changesMax: 0, per: 'day' } }]);
  fixture.run({ kind: 'name', feature: 'cad', user: 'ann' });
  fixture.install([render]);
  expect(fixture.ledger.poolsOf('cad')).toEqual([]);
});

it('shows no count of checkouts at a limit if there are none', () => {
  expect(new LedgerFixture([cad]).pool('cad')).not.toHaveProperty('atLimit');
});

it('names the packages that seats come from, during their period', () => {
  const period = { startsAt: '2026-07-01T00:00:00Z', expiresAt: '2026-08-01T00:00:00Z' };
  const studio = { name: 'studio', count: 3, package: [{ name: 'cad', version: '1.0' }], ...period };
  const others = [licenseText([studio], { id: 'add-on' })];
  const { ledger } = new LedgerFixture([{ name: 'cad', count: 2 }], { others });
  const packagesAround = (time: string) => [-1, 0].map((ms) => ledger.pools(Date.parse(time) + ms)[0]!.packages);
  const packages = [{ name: 'studio', count: 3 }];
  expect(packagesAround(period.startsAt)).toEqual([undefined, packages]);
  expect(packagesAround(period.expiresAt)).toEqual([packages, undefined]);
});
