import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';
import { applyRules, newClient, serveQueues } from '../testing/policy-fixture.ts';

it('gives the seat of an expired borrow to a checkout that waited for its limit, not to the request that ends it', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } }]);
  applyRules(fixture, [{ kind: 'max', feature: 'cad', by: 'user', name: '*', count: 1 }]);
  newClient(fixture, 'ann').borrow('cad');
  expect(newClient(fixture, 'ann').checkout('cad', { waitMs: 3 * hourMs })).toMatchObject({
    entry: { limit: 'waiting' },
  });
  fixture.atMs += 2 * hourMs;
  expect(newClient(fixture, 'bob').checkout('cad').kind).toBe('denied');
  expect(serveQueues(fixture)).toMatchObject([{ user: 'ann' }]);
});

it("keeps the time at which a role's expiry was set when it rejects the same key for somebody else", () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const right = { key: 'key', role: 'viewer', untilMs: startMs + hourMs } as const;
  fixture.run({ kind: 'admin', name: 'ann', right });
  fixture.pass(1000);
  expect(fixture.reply({ kind: 'admin', name: 'bob', right })).toMatchObject({ code: 'KEY_IN_USE' });
  expect(fixture.ledger.roleSinceMs?.('key')).toBe(startMs);
});
