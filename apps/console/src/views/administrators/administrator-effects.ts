import type { VerbResult } from '@lic/protocol/internal/api';

/** The named administrators, and those who are signed in at the identity provider. */
export type Roster = VerbResult<'admins'>;
export type Administrator = Roster['administrators'][number];

const isPermanentAdmin = ({ role, until }: Administrator): boolean => role === 'admin' && until === undefined;
const isActiveAdmin = ({ role, hasEnded }: Administrator): boolean => role === 'admin' && hasEnded !== true;

/** Why the servers would refuse to take the admin role from this administrator; undefined if they would not. */
function whyIndispensable(one: Administrator, { administrators }: Roster): string | undefined {
  const others = administrators.filter(({ name }) => name !== one.name);
  if (isPermanentAdmin(one) && !others.some(isPermanentAdmin))
    return `${one.name} is the last admin whose role does not expire`;
  return isActiveAdmin(one) && !others.some(isActiveAdmin) ? `${one.name} is the last admin` : undefined;
}

export function replacementText(one: Administrator, roster: Roster): string {
  const effect = `${one.name} will get a new secret with this role and expiry. The current secret will stop working immediately.`;
  const reason = whyIndispensable(one, roster);
  if (reason === undefined) return effect;
  return `${effect} ${reason}, so another role${isPermanentAdmin(one) ? ' or an expiry' : ''} will be refused.`;
}

/** `myName` is the administrator who acts. */
export function removalText(one: Administrator, roster: Roster, myName: string | null): string {
  const { name } = one;
  const reason = whyIndispensable(one, roster);
  if (reason !== undefined) return `${reason}, so the removal will be refused. Add another such admin first.`;
  if (name === myName) return 'Your own secret will stop working immediately, and you will be signed out.';
  const effect = `The secret for ${name} will stop working immediately.`;
  return roster.signIns?.some((signIn) => signIn.name === name)
    ? `${effect} ${name} will also be signed out, but can sign in again as long as the identity provider grants them a role.`
    : effect;
}

export function signOutText(name: string, { administrators }: Roster): string {
  const effect = `${name} will be signed out everywhere, but can sign in again as long as the identity provider grants them a role.`;
  const hasSecret = administrators.some((one) => one.name === name && one.hasEnded !== true);
  return hasSecret ? `${effect} The secret for ${name} keeps working.` : effect;
}
