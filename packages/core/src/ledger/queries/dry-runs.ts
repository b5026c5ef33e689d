import { rejectAdmin } from '../apply/administrator-commands.ts';
import { decideName, grantsOn, type NameChange } from '../apply/name-command.ts';
import { notSignedIn } from '../apply/sign-in-commands.ts';
import { borrowBy } from '../borrows/borrow-records.ts';
import { returnsLeftAfter } from '../borrows/early-returns.ts';
import type { AdminCommand } from '../commands/commands.ts';
import type { Rejection } from '../contract/replies.ts';
import { userKey } from '../pools/holders.ts';
import { changesIn } from '../pools/seat-changes.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewGrant } from '../state/record-views.ts';
import type { Grant, QueuedCheckout } from '../state/records.ts';

/** What a change of named seats would do. */
export interface NamePreview {
  readonly version: string;
  readonly isFreed: boolean;
  /** The active grants of the user who loses the seat. */
  readonly grantsEnding: number;
  readonly isAssigned: boolean;
  /** The assignment counts against the license's limit. */
  readonly isReassignment: boolean;
  /** The pool's reassignments that would be left in this period. */
  readonly changesLeft: number;
}

/** What a removal of personal keys would do. */
export interface KeyRemovalPreview {
  /** The names of the removed keys. */
  readonly removed: readonly string[];
  /** The ids of the active grants that would end. */
  readonly grantsEnding: readonly string[];
  readonly queuedDenied: number;
}

/** What administrative commands would do, as of the last command. Nothing is changed. */
export interface DryRunViews {
  /** Why this role could not be granted or revoked. */
  adminRejection(change: Pick<AdminCommand, 'name' | 'right'>): Rejection | undefined;
  /** Why this person could not be signed out. */
  signOutRejection(name: string): Rejection | undefined;
  /** The early returns that would be left after that of this borrow. Undefined if it counts against no limit. */
  returnsLeftAfter(borrow: string): number | Rejection | undefined;
  /** O(grants and borrows of the pool). */
  previewName(change: NameChange): NamePreview | Rejection;
  /** O(keys + grants + queue entries). */
  previewKeyRemoval(names: readonly string[]): KeyRemovalPreview;
  /** The number of queued checkouts that were made without a personal key. O(queue entries). */
  queuedWithLicenseKey(): number;
}

/** @param state Returns the present state, which a restored snapshot replaces. */
export function dryRunViews(state: () => LedgerState): DryRunViews {
  return {
    adminRejection: (change) => rejectAdmin(state(), change),
    signOutRejection(name) {
      const { signIns, timeMs } = state();
      const isSignedIn = [...signIns.values()].some((one) => one.name === name && timeMs < one.untilMs);
      return isSignedIn ? undefined : notSignedIn(name);
    },
    returnsLeftAfter(id) {
      const borrow = borrowBy(state(), id);
      return borrow && returnsLeftAfter(state(), borrow);
    },
    previewName: (change) => previewName(state(), change),
    previewKeyRemoval: (names) => previewKeyRemoval(state(), names),
    queuedWithLicenseKey: () => countQueued(state(), ({ personalKey }) => personalKey === undefined),
  };
}

function previewName(state: LedgerState, change: NameChange): NamePreview | Rejection {
  const decision = decideName(state, change);
  if ('code' in decision) return decision;
  const { pool, given, choice } = decision;
  const isReassignment = choice?.isChange === true;
  const changes = changesIn(state, pool) + (isReassignment ? 1 : 0);
  return {
    version: pool.version.text,
    isFreed: given !== undefined,
    grantsEnding: given === undefined ? 0 : [...grantsOn(pool, given)].filter(isActive).length,
    isAssigned: choice !== undefined,
    isReassignment,
    changesLeft: Math.max(0, pool.names.terms.changesMax - changes),
  };
}

function previewKeyRemoval(state: LedgerState, names: readonly string[]): KeyRemovalPreview {
  const removed = new Set(names.flatMap((name) => state.personalKeys.removedWith(name)).map(({ name }) => name));
  const users = state.personalKeys.removedUsers(state.seatNames, removed);
  const isAffected = ({ session, holder }: Grant | QueuedCheckout): boolean =>
    session.hasPersonalKey === true &&
    (removed.has(session.user) || (holder?.via !== undefined && users.has(userKey(state, holder.user))));
  const grantsEnding: string[] = [];
  for (const grant of state.grants.walk())
    if (isActive(grant) && isAffected(grant)) grantsEnding.push(viewGrant(grant).id);
  return { removed: [...removed], grantsEnding, queuedDenied: countQueued(state, isAffected) };
}

function isActive({ endingReason }: Grant): boolean {
  return endingReason === undefined;
}

function countQueued(state: LedgerState, isCounted: (entry: QueuedCheckout) => boolean): number {
  let count = 0;
  for (const entry of state.queuedCheckouts.walk()) if (isCounted(entry)) count++;
  return count;
}
