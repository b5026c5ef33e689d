import { expect, it } from 'vitest';
import { MemoryLimit } from './memory-limit.ts';

it('ends the oldest holder once too many bytes are held', () => {
  const ended: string[] = [];
  const memory = new MemoryLimit<string>(100, (holder) => ended.push(holder));
  memory.hold('slow', 30);
  memory.hold('whole', 60);
  memory.hold('whole', 0);
  memory.hold('slow', 50);
  memory.hold('other', 50);
  expect(ended).toEqual([]);
  memory.hold('whole', 40);
  expect(ended).toEqual(['slow']);
  memory.hold('other', 60);
  expect(ended).toEqual(['slow']);
});
