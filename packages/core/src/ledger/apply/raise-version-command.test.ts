import { expect, it } from 'vitest';
import { nameMatchingVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyRules } from '../testing/policy-fixture.ts';

const features = [{ name: 'cad', count: 1 }];

it.each([
  [2, 5, ['license']],
  [5, 6, []],
  [15, 16, []],
])('begins the usage record only once: a raise from %i to %i records %j', (from, ledgerVersion, kinds) => {
  const { lines } = new LedgerFixture(features, { ledgerVersion: from }).run({ kind: 'raiseVersion', ledgerVersion });
  expect(lines.map(({ line }) => JSON.parse(line).kind)).toEqual(kinds);
});

it('denies a waiting user whom an exclusion matches under any domain from the new version on', () => {
  const fixture = new LedgerFixture(features, { ledgerVersion: nameMatchingVersion - 1 });
  applyRules(fixture, [{ kind: 'exclude', feature: 'cad', by: 'user', name: 'eve' }]);
  fixture.client('ann').take('cad');
  expect(fixture.client('eve', { user: 'CORP\\eve' }).checkout('cad', { waitMs: 1000 }).kind).toBe('queued');
  const { events } = fixture.run({ kind: 'raiseVersion', ledgerVersion: nameMatchingVersion });
  expect(events).toMatchObject([{ kind: 'unqueued', denial: { code: 'EXCLUDED' } }]);
});
