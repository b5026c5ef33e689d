import type { AdminRole } from '@lic/core';
import { hasPermission, type Permission } from '@lic/core/internal';
import { roleFor } from './admin-verbs.ts';
import type { AdminRequest } from './client-messages.ts';
import { isPublicVerb } from './query-verbs.ts';
import type { SignInRequest } from './sign-in-verbs.ts';

type Verb = AdminRequest['verb'];

/** The permission that a verb needs, by the role in its declaration. */
const byRole = { viewer: 'read', operator: 'operate', admin: 'administer' } as const satisfies Record<
  string,
  Permission
>;

/** The verbs that need a lesser permission than their declared role implies. */
const byVerb: { readonly [Name in Verb]?: Permission } = {
  names: 'seeNames',
  signOut: 'seeNames',
  revoke: 'manageSeats',
  remove: 'manageSeats',
  name: 'manageSeats',
  userKeys: 'seeNames',
  userRemove: 'manageSeats',
};

/** Whether a request starts or finishes a sign-in. Its sender needs no role. */
export const isSignInRequest = (request: { readonly verb: string }): request is SignInRequest =>
  request.verb === 'signInStart' || request.verb === 'signInFinish';

/** Whether a sender with this role may send a verb. `null` is a sender without a role. */
export function maySend(role: AdminRole | null, verb: Verb): boolean {
  if (isPublicVerb(verb) || isSignInRequest({ verb })) return true;
  return hasPermission(role, byVerb[verb] ?? byRole[roleFor(verb)]);
}

/** The roles that documentation names for a verb. Those above the first may send it too. */
export function rolesFor(verb: Verb): readonly AdminRole[] {
  return maySend('helpdesk', verb) ? [roleFor(verb), 'helpdesk'] : [roleFor(verb)];
}
