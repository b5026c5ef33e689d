import { expect, it } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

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
