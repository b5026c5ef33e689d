import fc from 'fast-check';
import { expect, it } from 'vitest';
import { SmallMap } from './small-map.ts';

const keys = [0, 1, 2];

it('behaves like a Map through any changes', () => {
  const change = fc.tuple(fc.constantFrom('set', 'set', 'delete', 'delete', 'clear'), fc.constantFrom(...keys));
  fc.assert(
    fc.property(fc.array(change, { maxLength: 40, size: 'max' }), (changes) => {
      const [small, map] = [new SmallMap<number, number>(), new Map<number, number>()];
      const shown = (one: typeof small | typeof map) => ({
        size: one.size,
        lists: [[...one.keys()], [...one.values()], [...one.entries()]],
        found: keys.map((key) => [one.has(key), one.get(key)]),
      });
      for (const [value, [kind, key]] of changes.entries()) {
        if (kind === 'delete') expect(small.delete(key)).toBe(map.delete(key));
        else for (const one of [small, map]) one[kind](key, value);
        expect(shown(small)).toEqual(shown(map));
        expect(small.first).toBe([...map.values()][0]);
      }
    }),
  );
});

it('skips entries that are deleted during an iteration', () => {
  const small = new SmallMap<number, number>();
  for (const key of keys) small.set(key, key);
  const seen: number[] = [];
  for (const key of small.keys()) {
    seen.push(key);
    small.delete(key);
    small.delete(1);
  }
  expect([seen, small.size]).toEqual([[0, 2], 0]);
});
