import type { Denial } from '../contract/denial.ts';
import { personalKeysVersion } from '../contract/ledger-versions.ts';
import { licenseKeyCredential } from '../contract/personal-keys.ts';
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

/** Denies a request whose key gets nothing new in a session of this user. The messages name nobody. */
export function denyCredential(
  state: LedgerState,
  user: string,
  request: SeatRequest & Credentialed,
): Denial | undefined {
  const { credential } = request;
  if (credential === undefined || state.version < personalKeysVersion) return undefined;
  const denial = denyKey(state, user, request, credential);
  return denial && withRule(state, denial);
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
