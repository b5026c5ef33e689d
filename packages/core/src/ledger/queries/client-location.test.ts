import { expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

const nobody = { user: '', host: '', address: '', project: '', product: '', display: '' };
const features = ['cad', 'cam'].map((name) => ({ name, count: 200 }));

it('locates a user, preferably by the feature and within what is known, and a service by its account', () => {
  const fixture = new LedgerFixture(features);
  fixture.client('desk', { user: 'Ann', host: 'desk' }).take('cad', { address: '10.0.0.1' });
  fixture.client('lab', { user: 'ann', host: 'lab' }).take('cam', { address: '10.0.0.2' });
  fixture.client('web', { user: 'web', host: 'pod' }).take('cad', { user: 'bob' });
  const hostOf = (feature: string, known: object) =>
    allSteps(fixture.ledger.locateUser!(feature, { ...nobody, ...known }))?.host;
  expect(['cad', 'cam', 'other'].map((feature) => hostOf(feature, { user: 'ann' }))).toEqual(['desk', 'lab', 'lab']);
  expect(hostOf('cad', { user: 'ann', host: 'lab' })).toBe('lab');
  expect(hostOf('cad', { user: 'ann', address: '10.0.0.2' })).toBe('lab');
  expect([hostOf('cad', { user: 'bob' }), hostOf('cad', { user: 'web' })]).toEqual(['pod', undefined]);
  expect(hostOf('cad', { user: 'ann', via: 'web' })).toBe('pod');
});

it('searches many grants in several steps', () => {
  const fixture = new LedgerFixture(features);
  const ann = fixture.client('ann');
  for (let grants = 0; grants < 130; grants++) ann.take('cad');
  expect([...fixture.ledger.locateUser!('cad', { ...nobody, user: 'bob' })]).toHaveLength(1);
});

it('locates a user by a borrow', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } }]);
  fixture.client('ann', { user: 'ann', host: 'laptop' }).borrow('cad', { address: '10.0.0.1' });
  const location = allSteps(fixture.ledger.locateUser!('cad', { ...nobody, user: 'ann' }));
  expect(location).toEqual({ host: 'laptop', address: '10.0.0.1' });
});

it('names a rule on hosts as a dependency only while the host is unknown', () => {
  const fixture = new LedgerFixture(features);
  applyRules(fixture, [{ feature: 'cad', kind: 'exclude', by: 'host', name: 'lab' }]);
  const dependenciesOn = (host: string) => fixture.ledger.locationDependencies!('cad', { ...nobody, host }, undefined);
  expect([dependenciesOn(''), dependenciesOn('desk')]).toMatchObject([[{ property: 'host', line: 1 }], []]);
});
