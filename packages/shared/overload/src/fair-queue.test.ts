import { expect, it } from 'vitest';
import { FairQueue } from './fair-queue.ts';

const takeAll = (queue: FairQueue<string>): string[] => {
  const taken: string[] = [];
  for (let next = queue.next(); next !== undefined; next = queue.next()) taken.push(next);
  return taken;
};

it('serves keys round-robin, and the items of each key in order', () => {
  const queue = new FairQueue<string>();
  for (const item of ['a1', 'a2', 'a3', 'b1', 'c1', 'c2']) queue.add(item.charAt(0), item);
  expect(queue.size).toBe(6);
  expect(takeAll(queue)).toEqual(['a1', 'b1', 'c1', 'a2', 'c2', 'a3']);
  expect(queue.size).toBe(0);
});

it('makes a new key wait for one item of each other key', () => {
  const queue = new FairQueue<string>();
  for (let at = 0; at < 1_000; at++) queue.add('flood', `flood ${at}`);
  queue.next();
  queue.add('one', 'one');
  expect([queue.next(), queue.next()]).toEqual(['flood 1', 'one']);
});

it('forgets removed items, and keeps the position of an item that is added twice', () => {
  const queue = new FairQueue<string>();
  for (const item of ['a1', 'a2', 'a1']) queue.add('a', item);
  expect([queue.size, queue.waiting('a')]).toEqual([2, 2]);
  expect([queue.delete('a', 'a1'), queue.delete('a', 'a1'), queue.delete('b', 'a1')]).toEqual([true, false, false]);
  expect(takeAll(queue)).toEqual(['a2']);
});
