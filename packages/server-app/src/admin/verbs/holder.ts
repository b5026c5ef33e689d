import type { GrantView, Ledger } from '@lic/core';
import type { AdminRequest } from '@lic/protocol';
import { spellingsOf } from './same-user.ts';

/** A user, host or session that holds grants. */
export type Holder = Extract<AdminRequest, { verb: 'remove' }>['holder'];

const grantsPerStep = 128;

/** Finds all grants of a holder, in any state. It works in steps, since it takes O(grants), except for a session. */
export function* grantsOf(
  ledger: Pick<Ledger, 'grants' | 'grantsOf' | 'userKey'>,
  holder: Holder,
): Generator<void, readonly GrantView[]> {
  if ('session' in holder) return ledger.grantsOf(holder.session);
  const { user, host }: { readonly user?: string; readonly host?: string | undefined } = holder;
  const isUser = spellingsOf(ledger, user);
  const found: GrantView[] = [];
  let seen = 0;
  for (const grant of ledger.grants()) {
    if (isUser(grant.user) && (host ?? grant.host) === grant.host) found.push(grant);
    if (++seen % grantsPerStep === 0) yield;
  }
  return found;
}

/** The holder in words. */
export function holderText(holder: Holder): string {
  if ('session' in holder) return `Session ${holder.session}`;
  if (!('user' in holder)) return `Host ${holder.host}`;
  return holder.host === undefined ? holder.user : `${holder.user} on ${holder.host}`;
}
