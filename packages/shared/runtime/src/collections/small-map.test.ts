import { expect, it } from 'vitest';
import { SmallMap } from './small-map.ts';

const keys = [0, 1, 2];
type Either = SmallMap<number, number> | Map<number, number>;
type Change = (map: Either, value: number) => unknown;
const changes: readonly Change[] = [
  (map) => map.clear(),
  ...keys.flatMap((key): Change[] => [(map, value) => void map.set(key, value), (map) => map.delete(key)]),
];

function sequences(length: number): readonly (readonly Change[])[] {
  return length === 0 ? [[]] : sequences(length - 1).flatMap((before) => changes.map((next) => [...before, next]));
}

function observed(map: Either, sequence: readonly Change[]): string {
  const results = sequence.map((change, value) => change(map, value));
  const first = map instanceof Map ? [...map.values()][0] : map.first;
  const found = keys.map((key) => [map.has(key), map.get(key)]);
  return JSON.stringify([results, map.size, first, found, [...map.keys()], [...map.values()], [...map.entries()]]);
}

it('behaves like a Map after any five changes', { tags: 'slow' }, () => {
  const all = sequences(5);
  expect(all.map((one) => observed(new SmallMap(), one))).toEqual(all.map((one) => observed(new Map(), one)));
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
