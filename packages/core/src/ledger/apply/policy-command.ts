import { isBorrowerKind, type PolicyDocument } from '../../policy/document.ts';
import { allSteps } from '../../steps/all-steps.ts';
import { seatsOf } from '../borrows/borrow-records.ts';
import type { PolicyCommand } from '../commands/commands.ts';
import {
  borrowersVersion,
  directoryVersion,
  ignoreCaseVersion,
  nameMatchingVersion,
  termsVersion,
} from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { ok, rejected } from '../contract/replies.ts';
import { changeTallies, countedGrants, countQueued } from '../policy/tallies.ts';
import { useReservations } from '../pools/lingering.ts';
import type { IndexedPolicy } from '../state/indexed-policy.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { fitPools } from '../terms/fit-pools.ts';
import { sweep } from '../terms/sweep.ts';
import { dropUnnamedGroups } from './members-command.ts';

/**
 * Indexes a policy and counts the taken seats for its rules, in steps. It changes nothing, and no command may be
 * applied between its steps. It is O(grants) of the features that rules count: a policy changes rarely, and keeping
 * tallies that no rule needs would slow every checkout.
 */
export function* preparePolicy(state: LedgerState, { text, document }: PolicyCommand): Generator<void, IndexedPolicy> {
  const next = yield* state.indexPolicy(text, JSON.stringify(document));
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
 * that the policy excludes or makes hopeless are denied. After {@link preparePolicy}, it is O(pools + queue entries).
 */
export function applyPolicy(state: LedgerState, command: PolicyCommand): LedgerReply {
  const { document } = command;
  if (state.version < termsVersion)
    return rejected(
      'LEDGER_VERSION',
      `A policy needs ledger version ${termsVersion}: ${state.version} is in force. Update all servers first.`,
    );
  const tooNew = policyVersionProblem(document, state.version);
  if (tooNew !== undefined) return rejected('LEDGER_VERSION', tooNew);
  state.adoptPolicy(state.nextPolicy ?? allSteps(preparePolicy(state, command)));
  for (const { checkouts: entries } of state.queued) for (const entry of entries) countQueued(state, entry);
  // `fitPools` also sorts the queues by priority.
  fitPools(state, state.license!, state.settings!);
  sweep(state, ledgerLimits.endsPerCommandMax);
  state.events.push({ kind: 'policyChanged' });
  dropUnnamedGroups(state, document);
  return ok;
}

/**
 * Why a policy can't be in force under a ledger version. Such a policy must not be proposed, since servers of earlier
 * ledger versions would interpret it differently.
 */
export function policyVersionProblem(document: PolicyDocument, inForce: number): string | undefined {
  const { ignoreCase, patterns, domains, directoryGroups, rules } = document;
  const needs = (key: string, version: number) =>
    inForce < version ? `"${key}" needs ledger version ${version}: ${inForce} is in force.` : undefined;
  const borrower = rules.find(({ kind }) => isBorrowerKind(kind));
  return (
    (patterns && needs('patterns', nameMatchingVersion)) ??
    (domains && needs('domains', nameMatchingVersion)) ??
    (directoryGroups && needs('directory', directoryVersion)) ??
    (borrower && needs(borrower.kind, borrowersVersion)) ??
    (ignoreCase && needs('ignoreCase', ignoreCaseVersion))
  );
}
