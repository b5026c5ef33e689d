import type { DenialCodeEntry, HolderView } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import { denialCodes } from '@lic/core/internal/ledger';
import type { PolicyLookup } from '@lic/core/internal/policy-text';
import type { UserEvent } from '@lic/protocol/internal/api';
import type { Gauge } from './gauge.ts';

const entries = new Map<string, DenialCodeEntry>(Object.entries(denialCodes));

/** Denials that a higher count would have prevented. */
const capacityCodes = new Set(['NO_SEATS', 'RESERVED', 'WAIT_OVER', 'QUEUE_FULL', 'NOT_NAMED', 'USED_UP']);

export function causeOf(code: string): 'capacity' | 'policy' | 'other' {
  if (capacityCodes.has(code)) return 'capacity';
  return entries.get(code)?.source === 'policy' ? 'policy' : 'other';
}

interface Denied extends HolderView {
  readonly code: string;
  readonly feature: string;
}

/** Why a checkout was denied, from the state of its pool and the policy at that time. */
export function reasonOf(denied: Denied, pool: Gauge, policy?: PolicyLookup): Pick<UserEvent, 'reason' | 'rule'> {
  const { code, feature } = denied;
  const entry = entries.get(code);
  const ruleFor = (name: string) => (entry?.source === 'policy' ? policy?.ruleBehind(code, name, denied) : undefined);
  const rule = ruleFor(feature) ?? ruleFor(pool.id.feature);
  return {
    reason: sentenceOf(denied, pool) ?? entry?.explanation ?? code,
    ...(rule && { rule: { line: rule.line, text: ruleText(rule) } }),
  };
}

function sentenceOf({ code, feature }: Denied, { id, terms, level, count }: Gauge): string | undefined {
  const what = terms.kind === 'metered' ? 'units' : terms.kind === 'tokens' ? 'tokens' : 'seats';
  const use = `${level} of ${count.licensed ?? 'unlimited'} ${what}${id.feature === feature ? '' : ` of ${id.feature}`}`;
  switch (code) {
    case 'NO_SEATS':
      return `Not enough ${what} were available: ${use} were in use.`;
    case 'RESERVED':
      return `${use} were in use, and the remaining ${what} were reserved for others.`;
    case 'WAIT_OVER':
      return `The request timed out in the queue while ${use} were in use.`;
    case 'USED_UP':
      return `Too few units were left: ${use} had already been consumed.`;
    case 'NOT_NAMED':
      return 'The feature is licensed for named users, and no seat could be assigned to this user.';
    case 'EXCLUDED':
      return 'The policy excluded this client from the feature.';
    case 'NOT_INCLUDED':
      return 'The policy restricted the feature to other clients.';
    case 'MAX_REACHED':
      return 'A policy limit was reached.';
    case 'KEY_REMOVED':
      return 'The personal key had been removed.';
    case 'KEY_EXPIRED':
      return 'The personal key had expired.';
    case 'KEY_REPLACED':
      return 'The personal key had been replaced.';
    case 'KEY_REQUIRED':
      return 'A personal key was required, but the client used the shared license key.';
    case 'KEY_OTHER_USER':
      return 'The user was not the owner of the personal key, and the key was not issued for a service.';
    default:
      return undefined;
  }
}
