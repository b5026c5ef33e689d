import fc from 'fast-check';
import { expect, it } from 'vitest';
import { IndexedHeap } from './indexed-heap.ts';

interface Item {
  readonly serial: number;
  key: number;
  heapIndex: number;
}

const isBefore = (a: Item, b: Item) => a.key < b.key || (a.key === b.key && a.serial < b.serial);
const step = fc.record({
  action: fc.constantFrom('add', 'add', 'delete', 'deleteFirst'),
  serial: fc.nat(39),
  key: fc.nat(50),
});

it('has each item once and the lowest first, however items are added, moved and deleted', { tags: 'slow' }, () => {
  fc.assert(
    fc.property(fc.array(step, { maxLength: 120, size: 'max' }), (steps) => {
      const heap = new IndexedHeap(isBefore);
      const items = Array.from({ length: 40 }, (_, serial): Item => ({ serial, key: 0, heapIndex: -1 }));
      const model = new Set<Item>();
      const sorted = () => [...model].sort((a, b) => (isBefore(a, b) ? -1 : 1));
      for (const { action, serial, key } of steps) {
        const item = (action === 'deleteFirst' ? heap.first() : undefined) ?? items[serial]!;
        if (action === 'add') {
          item.key = key;
          heap.add(item);
          model.add(item);
        } else {
          heap.delete(item);
          model.delete(item);
        }
        expect(heap.size).toBe(model.size);
        expect(heap.first()).toBe(sorted()[0]);
      }
      for (const item of sorted()) {
        expect(heap.first()).toBe(item);
        heap.delete(item);
      }
      expect(heap.first()).toBeUndefined();
    }),
  );
});
