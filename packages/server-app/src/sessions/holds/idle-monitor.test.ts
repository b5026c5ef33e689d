import type { GrantView, LedgerResult } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { expect, test } from 'vitest';
import type { Unstamped } from '../../cluster/replica/propose.ts';
import { IdleMonitor } from './idle-monitor.ts';

const held: Omit<GrantView, 'id' | 'session' | 'state'> = {
  feature: 'compare',
  version: '12.0',
  count: 1,
  user: 'u',
  host: 'h',
  sinceMs: 0,
  leaseMs: 60_000,
  holdMs: 61_600,
  reclaim: 'lease',
  checkoutSeq: 1,
};
const grants: readonly GrantView[] = [
  { ...held, id: 'g1', session: 'ann', state: 'active' },
  { ...held, id: 'g2', session: 'ann', state: 'active' },
  { ...held, id: 'g3', session: 'ann', state: 'ending' },
  { ...held, id: 'g4', session: 'bob', state: 'active' },
];

function watching(limitMs: number | undefined): { readonly watch: IdleMonitor; readonly proposed: Unstamped[] } {
  const proposed: Unstamped[] = [];
  const watch = new IdleMonitor({
    logger: silentLogger,
    ledger: { grant: (id) => grants.find((grant) => grant.id === id), idleMsFor: () => limitMs },
    // The proposal never settles, so the first one stays in flight.
    propose: (command) => {
      proposed.push(command);
      return new Promise<LedgerResult>(() => {});
    },
  });
  return { watch, proposed };
}

test("ends only the session's active grants that exceed the policy's idle limit", () => {
  const { watch, proposed } = watching(1_000);
  watch.received('ann', [
    { grant: 'g1', ms: 1_001 },
    { grant: 'g2', ms: 1_000 },
    { grant: 'g3', ms: 5_000 },
    { grant: 'g4', ms: 5_000 },
    { grant: 'g5', ms: 5_000 },
  ]);
  expect(proposed).toEqual([{ kind: 'revoke', grants: ['g1'], reason: '', as: 'idle' }]);
});

test('proposes one end of a session at a time', () => {
  const { watch, proposed } = watching(1_000);
  for (let at = 0; at < 3; at++) watch.received('ann', [{ grant: 'g1', ms: 2_000 }]);
  watch.received('bob', [{ grant: 'g4', ms: 2_000 }]);
  expect(proposed).toHaveLength(2);
});

test('ends nothing if the policy has no idle limit', () => {
  const { watch, proposed } = watching(undefined);
  watch.received('ann', [{ grant: 'g1', ms: 1e9 }]);
  expect(proposed).toEqual([]);
});
