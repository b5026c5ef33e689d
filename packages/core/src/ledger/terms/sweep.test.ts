import { expect, it } from 'vitest';
import { anyHash, LedgerFixture, licenseText, secretHash } from '../testing/ledger-fixture.ts';
import { applyRules, newClient } from '../testing/policy-fixture.ts';

const waitMs = 1000;
const booking = secretHash('job');

it('denies a waiting booking once if a smaller license has too few tokens for its features together', () => {
  const tokens = ['cad', 'cam'].map((name) => ({ name, version: '1.0', tokens: 1 }));
  const fixture = new LedgerFixture([{ name: 'credits', count: 2, tokens }]);
  fixture.client('ann').take('cad');
  fixture.client('job').checkout('cad', { waitMs, booking, book: true, more: [{ feature: 'cam', count: 1 }] });
  const license = licenseText([{ name: 'credits', count: 1, tokens }]);
  const { events } = fixture.run({ kind: 'install', license, licenseHash: anyHash });
  expect(events.filter(({ kind }) => kind === 'unqueued')).toMatchObject([
    { entry: { feature: 'cad' }, denial: { code: 'COUNT_TOO_HIGH' } },
    { entry: { feature: 'cam' } },
  ]);
});

it("denies a checkout with a booking's key that exceeds a lowered limit only if it waits for that limit", () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  const limitTo = (count: number) =>
    applyRules(fixture, [{ kind: 'max', feature: 'cad', by: 'user', name: '*', count }]);
  limitTo(2);
  newClient(fixture, 'ann').take('cad');
  for (const user of ['ann', 'bob']) newClient(fixture, user).checkout('cad', { count: 2, waitMs, booking });
  expect([...fixture.ledger.queue('cad')]).toMatchObject([{ user: 'bob' }, { user: 'ann', limit: 'waiting' }]);
  limitTo(1);
  expect([...fixture.ledger.queue('cad')]).toMatchObject([{ user: 'bob' }]);
});
