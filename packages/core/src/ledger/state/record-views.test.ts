import { expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { applyRules, newClient } from '../testing/policy-fixture.ts';

it('shows the project and the label of a grant only if it has them', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 2 }]);
  const ann = fixture.client('ann');
  const details = { project: 'bridge', label: 'job-1' };
  expect(fixture.ledger.grant(ann.take('cad', details))).toMatchObject(details);
  const plain = fixture.ledger.grant(ann.take('cad'));
  for (const field of Object.keys(details)) expect(plain).not.toHaveProperty(field);
});

it('numbers the checkouts that wait for a limit after those in the queue', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  applyRules(fixture, [{ kind: 'max', feature: 'cad', by: 'user', name: '*', count: 1 }]);
  for (const user of ['ann', 'ann', 'ann', 'bob']) newClient(fixture, user).checkout('cad', { waitMs: 1000 });
  expect([...fixture.ledger.queue('cad')]).toMatchObject([
    { position: 1, user: 'bob' },
    { position: 2, limit: 'waiting' },
    { position: 3, limit: 'waiting' },
  ]);
});
