import type { Denial } from '../contract/denial.ts';
import { personalKeysVersion } from '../contract/ledger-versions.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
import type { Identified } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { standingOf } from '../state/personal-key-table.ts';
import { withRule } from './deciding-rule.ts';
import { deny, type SeatRequest } from './deny.ts';

interface Credentialed {
  readonly credential?: string | undefined;
}

/** The public key of a request that was made with a personal key. */
export function personalKeyIn({ version }: LedgerState, { credential }: Credentialed): string | undefined {
  return version < personalKeysVersion || credential === licenseKeyCredential ? undefined : credential;
}

/** Replaces the claimed user by the name of the request's personal key, if the ledger knows that key. */
export function namedByKey<Who extends { readonly user: string }>(
  state: LedgerState,
  claimed: Who,
  request: Credentialed,
): Who {
  const key = personalKeyIn(state, request);
  const stored = key === undefined ? undefined : state.personalKeys.get(key);
  return stored === undefined ? claimed : { ...claimed, user: stored.name };
}

/** Denies a request whose key gets nothing new in this session, or not for this holder. The messages name nobody. */
export function denyCredential(
  state: LedgerState,
  { session, holder }: Identified,
  request: SeatRequest & Credentialed,
): Denial | undefined {
  const { credential } = request;
  if (credential === undefined || state.version < personalKeysVersion) return undefined;
  const denial = denyKey(state, session.user, request, credential);
  if (denial !== undefined) return withRule(state, denial);
  const key = state.personalKeys.get(credential);
  if (key === undefined || holder?.via === undefined) return undefined;
  if (!key.isService) return denyNaming(state, request);
  return state.personalKeys.isRemoved(holder.user, state.seatNames) ? denyRemovedUser(request) : undefined;
}

function denyNaming(state: LedgerState, request: SeatRequest): Denial {
  const message =
    "This personal key can't check out for other users. Leave out the user, or ask the administrator to issue a key for a service.";
  return { ...withRule(state, deny('KEY_OTHER_USER', request, '')), message };
}

/** `KEY_REMOVED` would tell the service that its own key is invalid. */
function denyRemovedUser(request: SeatRequest): Denial {
  const rule = { source: 'server', where: 'personalKey', text: 'a service takes no seats for a removed user' } as const;
  const message = 'The administrator has removed this user. A new personal key admits the user again.';
  return { ...deny('EXCLUDED', request, '', { rule }), message };
}

function denyKey(state: LedgerState, user: string, request: SeatRequest, credential: string): Denial | undefined {
  const { personalKeys, timeMs } = state;
  if (credential === licenseKeyCredential)
    return personalKeys.isRequired ? deny('KEY_REQUIRED', request, 'The license key takes no seats.') : undefined;
  const stored = personalKeys.get(credential);
  const invalid = 'This personal key is no longer valid.';
  if (stored === undefined) return deny('KEY_REMOVED', request, invalid);
  switch (standingOf(stored, timeMs)) {
    case 'removed':
      return deny('KEY_REMOVED', request, invalid);
    case 'replaced':
      return deny('KEY_REPLACED', request, invalid);
    case 'expired':
      return deny('KEY_EXPIRED', request, invalid);
    case 'valid':
      // The spelling must be the same, because named seats and reports distinguish names that a policy does not.
      return stored.name === user ? undefined : deny('KEY_OTHER_USER', request, 'The key has changed.');
  }
}
