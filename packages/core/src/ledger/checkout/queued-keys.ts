import { licenseKeyCredential } from '../contract/personal-keys.ts';
import { denyCredential } from '../denials/key-denials.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout } from '../state/records.ts';
import { forgetKeyExpiry, leaveQueue } from './queue.ts';

// A checkout leaves the queue in the command in which its key ends, so the code that serves queues checks no keys.

/**
 * Denies the queued checkouts whose key gets nothing new. O(queue entries). Only hosted servers change keys, so an
 * entry without a personal key was queued with the license key, possibly under an earlier ledger version.
 */
export function denyEndedKeys(state: LedgerState): void {
  for (const entry of state.queuedCheckouts.walk()) denyIfEnded(state, entry);
}

/** Denies the queued checkouts whose key has expired. */
export function denyExpiredKeys(state: LedgerState): void {
  const { keyExpiries } = state;
  for (
    let due = keyExpiries.first();
    due !== undefined && state.isDue(due.untilMs, due.serial);
    due = keyExpiries.first()
  ) {
    const entry = state.queuedCheckouts.get(due.serial)!;
    forgetKeyExpiry(state, entry);
    denyIfEnded(state, entry);
  }
}

/** Lets all queued checkouts wait regardless of their keys, since a customer's own servers ignore keys. */
export function forgetQueuedKeys(state: LedgerState): void {
  for (const entry of state.queuedCheckouts.walk()) {
    if (entry.personalKey === undefined) continue;
    state.touch(entry);
    entry.personalKey = undefined;
    forgetKeyExpiry(state, entry);
  }
}

function denyIfEnded(state: LedgerState, entry: QueuedCheckout): void {
  const { feature, count, personalKey: credential = licenseKeyCredential } = entry;
  const denial = denyCredential(state, entry, { feature: feature.name, count, credential });
  if (denial !== undefined) leaveQueue(state, entry, { why: 'removed', denial });
}
