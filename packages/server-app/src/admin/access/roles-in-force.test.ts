import { expect, it } from 'vitest';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { RolesInForce } from './roles-in-force.ts';

const ann = { name: 'ann', key: 'ed25519:ann', role: 'admin' };

it.each([
  { state: 'in-control', unapplied: 1, counts: true },
  { state: 'standby', unapplied: 1, counts: true },
  { state: 'isolated', unapplied: 0, counts: true },
  { state: 'isolated', unapplied: 1, counts: false },
  { state: 'candidate', unapplied: 1, counts: false },
])('an engine that is $state hides $unapplied unapplied commands, and a role counts: $counts', (one) => {
  const consensus = { status: () => ({ state: one.state, appliedIndex: 7, lastIndex: 7 + one.unapplied }) };
  const context = { ledger: { administratorBy: () => ann }, status: { consensus } } as unknown as ServerContext;
  const roles = new RolesInForce(context);
  expect(roles.find(ann.key)).toBe(one.counts ? ann : undefined);
  expect(roles.isInDoubt(ann.key)).toBe(!one.counts);
});
