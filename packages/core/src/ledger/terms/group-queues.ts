import { entriesOf, fileEntry, newQueue } from '../pools/pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { compareQueued, type Queue } from '../state/records.ts';

/**
 * Assigns each feature its queue. Features that share a pool, directly or transitively, share a queue, so that all
 * competitors for a pool's seats wait in the same queue. O(features and what pools cover), and O(n log n) in the queued
 * checkouts.
 */
export function formQueues(state: LedgerState): void {
  const waiting = [...state.queued].flatMap((queue) => [...entriesOf(queue)]).sort(compareQueued);
  const firstOf = firstNames(state);
  const queues = new Map<string, Queue>();
  for (const feature of state.features.values()) {
    const name = firstOf(feature.name);
    const queue = queues.get(name) ?? newQueue(name);
    queues.set(name, queue);
    feature.queue = queue;
  }
  for (const pool of state.licensed) state.features.get(pool.featureName)!.queue.pools.push(pool);
  state.queued.clear();
  for (const entry of waiting) fileEntry(state, entry);
}

/**
 * Maps a feature to the first name among those that share pools with it. The result is the same on all servers,
 * whatever state they started from.
 */
function firstNames(state: LedgerState): (name: string) => string {
  const towards = new Map<string, string>();
  const firstOf = (name: string): string => {
    let first = name;
    for (let next = towards.get(first); next !== undefined; next = towards.get(first)) first = next;
    if (first !== name) towards.set(name, first);
    return first;
  };
  for (const { featureName, covered } of state.licensed)
    for (const { feature } of covered.values()) {
      const [one, other] = [firstOf(featureName), firstOf(feature)].sort();
      if (one !== other) towards.set(other!, one!);
    }
  return firstOf;
}
