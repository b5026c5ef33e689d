import { expect, it } from 'vitest';
import { PoolWaiters } from './pool-waiters.ts';

it('adds up the seats of its entries as long as all of them have waited for a limit', () => {
  const waiters = new PoolWaiters<string>();
  waiters.add('ann', 2);
  waiters.add('bob', 3);
  expect(waiters.admittedSeats).toBe(5);
  waiters.add('cem', 0);
  for (const name of ['bob', 'stranger']) waiters.delete(name);
  expect([[...waiters], waiters.admittedSeats]).toEqual([['ann', 'cem'], undefined]);
  waiters.delete('cem');
  expect(waiters.admittedSeats).toBe(2);
  waiters.add('dee', 0);
  waiters.clear();
  expect([waiters.size, waiters.admittedSeats]).toEqual([0, 0]);
});
