import { expect, it } from 'vitest';
import { allSteps } from '../../steps/all-steps.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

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
