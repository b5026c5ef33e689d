import { expect, it } from 'vitest';
import { FairLine } from './fair-line.ts';

const takeAll = (line: FairLine<string>): string[] => {
  const taken: string[] = [];
  for (let next = line.next(); next !== undefined; next = line.next()) taken.push(next);
  return taken;
};

it('lets keys take turns, and keeps the order of each', () => {
  const line = new FairLine<string>();
  for (const item of ['a1', 'a2', 'a3', 'b1', 'c1', 'c2']) line.add(item.charAt(0), item);
  expect(line.size).toBe(6);
  expect(takeAll(line)).toEqual(['a1', 'b1', 'c1', 'a2', 'c2', 'a3']);
  expect(line.size).toBe(0);
});

it('makes a new key wait for one turn of each other key', () => {
  const line = new FairLine<string>();
  for (let at = 0; at < 1_000; at++) line.add('crowd', `crowd ${at}`);
  line.next();
  line.add('one', 'one');
  expect([line.next(), line.next()]).toEqual(['crowd 1', 'one']);
});

it('forgets removed items, and keeps the place of an item that is added twice', () => {
  const line = new FairLine<string>();
  for (const item of ['a1', 'a2', 'a1']) line.add('a', item);
  expect([line.size, line.waiting('a')]).toEqual([2, 2]);
  expect([line.delete('a', 'a1'), line.delete('a', 'a1'), line.delete('b', 'a1')]).toEqual([true, false, false]);
  expect(takeAll(line)).toEqual(['a2']);
});
