import { expect, it } from 'vitest';
import { SortedList } from './sorted-list.ts';

const ascending = (a: number, b: number): number => a - b;
const size = 1_200;

it.each([1, size - 1, 7, 491])('behaves like a sorted array while items come and go in steps of %i', (step) => {
  const list = new SortedList(ascending);
  const present = new Set<number>();
  const items = Array.from({ length: size }, (_, at) => (at * step) % size);
  for (const [at, item] of [...items, ...items].entries()) {
    if (present.delete(item)) list.delete(item);
    else {
      present.add(item);
      list.add(item);
    }
    if (at % 150 !== 149) continue;
    const expected = [...present].sort(ascending);
    expect([...list].join()).toBe(expected.join());
    expect(expected.filter((one, index) => list.indexOf(one) !== index)).toEqual([]);
    expect(expected.filter((one, index) => list.after(one) !== expected[index + 1])).toEqual([]);
    expect([list.has(item), list.after(item)]).toEqual([present.has(item), expected.find((one) => one > item)]);
    const above = [...list.lastWhile((one) => one > 100)];
    expect(above.join()).toBe(
      expected
        .filter((one) => one > 100)
        .reverse()
        .join(),
    );
    expect([list.length, list.first(), list.last(300).join()]).toEqual([
      expected.length,
      expected[0],
      expected.slice(-300).join(),
    ]);
  }
});
