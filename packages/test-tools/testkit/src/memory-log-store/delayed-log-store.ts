import type { LogStore } from '@lic/interfaces';
import { type MemoryDisk, MemoryLogStore } from '@lic/replication/internal/in-memory';
import type { AnswerDelay } from '../virtual/answer-delay.ts';

/** A log store in memory that answers late, and fails a test that ends while a write is pending. */
export function delayedLogStore(disk: MemoryDisk, delay: AnswerDelay): LogStore {
  // Writes must take effect in the order of their calls, so their syncs are delayed and not the calls.
  const store = new MemoryLogStore(disk, () => delay.wait('write'));
  delay.reads(store, 'open', 'readSnapshot', 'readOwner');
  delay.watches(store, 'write', 'saveSnapshot', 'compact', 'resetTo', 'saveOwner', 'salvage', 'wipe', 'close');
  return store;
}
