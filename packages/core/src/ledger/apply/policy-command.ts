import { isBorrowerKind, type PolicyDocument } from '../../policy/document.ts';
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
import { countedGrants, countGrant, countQueued } from '../policy/tallies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { fitPools } from '../terms/fit-pools.ts';
import { sweep } from '../terms/sweep.ts';
import { dropUnnamedGroups } from './members-command.ts';

/**
 * Replaces the policy. No grant ends: a holder above a new limit keeps its seats and gets no more. Queued checkouts
 * that the policy excludes are denied. Unlike other commands, it is O(grants + queue entries) of the features that
 * rules count. A policy changes rarely, and keeping tallies that no rule needs would slow every checkout.
 */
export function applyPolicy(state: LedgerState, { text, document }: PolicyCommand): LedgerReply {
  if (state.version < termsVersion)
    return rejected(
      'LEDGER_VERSION',
      `A policy needs ledger version ${termsVersion}: ${state.version} is in force. Update all servers first.`,
    );
  const tooNew = policyVersionProblem(document, state.version);
  if (tooNew !== undefined) return rejected('LEDGER_VERSION', tooNew);
  state.setPolicy(text, JSON.stringify(document));
  for (const grant of countedGrants(state)) countGrant(state, grant);
  if (state.policy !== undefined) for (const borrow of state.borrows.walk()) countGrant(state, seatsOf(borrow));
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
