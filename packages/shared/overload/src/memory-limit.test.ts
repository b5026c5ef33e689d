import { expect, it } from 'vitest';
import { MemoryLimit } from './memory-limit.ts';

it('evicts the oldest holder once too many bytes are held', () => {
  const evicted: string[] = [];
  const memory = new MemoryLimit<string>(100, (holder) => evicted.push(holder));
  memory.hold('slow', 30);
  memory.hold('whole', 60);
  memory.hold('whole', 0);
  memory.hold('slow', 50);
  memory.hold('other', 50);
  expect(evicted).toEqual([]);
  memory.hold('whole', 40);
  expect(evicted).toEqual(['slow']);
  memory.hold('other', 60);
  expect(evicted).toEqual(['slow']);
});

it('can evict the largest holder instead', () => {
  const evicted: string[] = [];
  const evict = (holder: string): void => void evicted.push(holder);
  const memory = new MemoryLimit(() => 100, evict, 'largest');
  memory.add('quick', 90);
  memory.hold('quick', 0);
  memory.add('slow', 40);
  memory.add('slower', 60);
  expect(evicted).toEqual([]);
  memory.add('slow', 1);
  expect(evicted).toEqual(['slower']);
  memory.add('quick', 59);
  expect(evicted).toEqual(['slower']);
});
