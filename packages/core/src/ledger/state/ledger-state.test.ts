import { expect, it } from 'vitest';
import { parsePolicy } from '../../policy/parse-policy.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { LedgerState } from './ledger-state.ts';

it.each([
  ['meterEnds', 'endMs'],
  ['lapsedEnds', 'keptUntilRanMs'],
] as const)('orders %s by time and then by serial, however a server came by the records', (name, time) => {
  const inOrder = [3, 5, 6, 1, 2, 4].map((serial, at) => ({ serial, [time]: at < 3 ? 1000 : 2000 }));
  for (const added of [inOrder, inOrder.toReversed(), inOrder.toSorted((a, b) => a.serial - b.serial)]) {
    const heap = new LedgerState()[name];
    for (const record of added) heap.add({ ...record, heapIndex: -1 } as never);
    for (const record of inOrder) {
      expect(heap.first()).toMatchObject(record);
      heap.delete(heap.first() as never);
    }
  }
});

it('compares the names of personal keys by the domains of the active policy', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.run({ kind: 'userAdd', users: [{ name: 'ann', key: 'key' }] });
  const text = 'policy: 1\ndomains: [CORP]';
  fixture.run({ kind: 'policy', text, document: parsePolicy(text) });
  fixture.run({ kind: 'userRemove', names: ['CORP\\ann'] });
  expect(fixture.ledger.personalKeys()).toEqual([]);
});
