import type { VirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { onTestFinished } from 'vitest';
import { type MemoryStore, memoryStore } from './borrow-stores.ts';

/** An empty store that answers late, and fails a test that ends while a change is pending. */
export function delayedStore(world: VirtualWorld): MemoryStore {
  const store = memoryStore();
  const delay = new AnswerDelay(world, onTestFinished);
  delay.reads(store, 'load');
  delay.writes(store, 'save', 'remove');
  return store;
}
