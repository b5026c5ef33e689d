import { allSteps } from '../../steps/all-steps.ts';
import { seatsOf } from '../borrows/borrow-records.ts';
import type { PolicyCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { ok } from '../contract/replies.ts';
import { changeTallies, countedGrants, prioritize } from '../policy/tallies.ts';
import { useReservations } from '../pools/lingering.ts';
import type { IndexedPolicy } from '../state/indexed-policy.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { fitPoolsAndCountQueues } from '../terms/fit-pools.ts';
import { regroupUsers } from '../terms/regroup-users.ts';
import { sweep } from '../terms/sweep.ts';
import { dropUnnamedGroups } from './members-command.ts';

/**
 * Indexes a policy and counts the taken seats for its rules, in steps. It changes nothing, and no command may be
 * applied between its steps. It is O(grants) of the features that rules count: a policy changes rarely, and keeping
 * tallies that no rule needs would slow every checkout.
 */
export function preparePolicy(state: LedgerState, { text, document }: PolicyCommand): Generator<void, IndexedPolicy> {
  return indexAndCount(state, text, JSON.stringify(document));
}

/** {@link preparePolicy} for a document in JSON. */
export function* indexAndCount(state: LedgerState, text: string, json: string): Generator<void, IndexedPolicy> {
  const next = yield* state.indexPolicy(text, json);
  for (const grant of countedGrants({ policy: next.index, pools: state.pools })) {
    changeTallies(next.index, grant, 'add');
    yield;
  }
  for (const borrow of state.borrows.walk()) {
    changeTallies(next.index, seatsOf(borrow), 'add');
    yield;
  }
  for (const linger of state.lingers.walk()) {
    useReservations(next.index, linger, linger.count);
    yield;
  }
  return next;
}

/**
 * Replaces the policy. No grant ends: a holder above a new limit keeps its seats and gets no more. Queued checkouts
 * that the policy excludes or makes hopeless are denied. After {@link preparePolicy}, it is O(pools + queue entries),
 * unless it changes `ignoreCase` or `domains`.
 */
export function applyPolicy(state: LedgerState, command: PolicyCommand): LedgerReply {
  return activatePolicy(state, state.nextPolicy ?? allSteps(preparePolicy(state, command)));
}

/** {@link applyPolicy} for a prepared policy. */
export function activatePolicy(state: LedgerState, policy: IndexedPolicy): LedgerReply {
  adopt(state, policy);
  state.policyParts = undefined;
  followPolicy(state);
  state.events.push({ kind: 'policyChanged' });
  dropUnnamedGroups(state, policy.document);
  return ok;
}

/** Begins to ignore case by default, under the stored policy or without one. */
export function applyDefaultCase(state: LedgerState): void {
  if (state.policyJson !== '') adopt(state, allSteps(indexAndCount(state, state.policyText, state.policyJson)));
  followPolicy(state);
}

function adopt(state: LedgerState, policy: IndexedPolicy): void {
  state.adoptPolicy(policy);
  for (const { checkouts: entries } of state.queued) for (const entry of entries) prioritize(state, entry);
}

function followPolicy(state: LedgerState): void {
  regroupUsers(state);
  // This also sorts the queues by priority.
  fitPoolsAndCountQueues(state, state.license!, state.settings!);
  sweep(state, ledgerLimits.endsPerCommandMax);
}
