import type { Ledger } from '@lic/core';
import { type DryRunViews, refusalError, signInsVersion } from '@lic/core/internal/ledger';
import { foldCase } from '@lic/core/internal/policy';
import { LicError } from '@lic/interfaces';
import { plural } from '@lic/runtime/internal/text';
import { roleTimeMs } from '../access/roles-in-force.ts';
import type { Verb, VerbContext } from './verbs.ts';

/** Lists the administrators and the sign-ins, as a quorum confirms them. */
export const admins: Verb<'admins'> = async ({ adminHooks, ledger, consensus, clock, runtime }) => {
  await consensus.readBarrier();
  const nowMs = roleTimeMs({ clock, runtime });
  const administrators = ledger.administrators().map(({ untilMs, ...one }) => {
    if (untilMs === undefined) return one;
    const sinceMs = ledger.roleSinceMs?.(one.key);
    return {
      ...one,
      ...(sinceMs !== undefined && { since: new Date(sinceMs).toISOString() }),
      until: new Date(untilMs).toISOString(),
      ...(untilMs <= nowMs && { hasEnded: true }),
    };
  });
  const signIns = (ledger.signIns?.() ?? [])
    .filter(({ untilMs }) => nowMs < untilMs)
    .map(({ name, role, subject, untilMs }) => ({ name, role, subject, until: new Date(untilMs).toISOString() }));
  const count = `${plural(administrators.length, 'administrator')}.`;
  const message =
    administrators.length === 0
      ? "There are no named administrators. Each server's admin.token file grants full access."
      : [count, ...adminHooks.otherAccess].join(' ');
  return { message, result: { administrators, ...(signIns.length > 0 && { signIns }) } };
};

export const adminAdd: Verb<'adminAdd'> = async (context, { name, key, role, forMs, dryRun }, by) => {
  const { adminHooks, administratorChanges, ledger, clock, commit, self } = context;
  if (role === 'helpdesk') requireSignIns(ledger);
  const isReplaced = ledger.administrators().some((one) => one.name === name && one.key !== key);
  const untilMs = forMs === undefined ? undefined : Math.round(clock.stampMs()) + forMs;
  // A hosting service must be able to restore a customer's first administrator, whatever names the customer has added.
  const isByHostingService = by === self && adminHooks.keepAdministrators !== undefined;
  const right = { key, role, ...(untilMs === undefined ? {} : { untilMs }) };
  const until = untilMs === undefined ? undefined : new Date(untilMs).toISOString();
  const end = until === undefined ? '' : ` until ${until.slice(0, 16).replace('T', ' ')} UTC`;
  const result = { name, role, ...(until === undefined ? {} : { until }) };
  if (dryRun === true) {
    if (!isByHostingService) refuseOtherSpelling(ledger, name);
    assertAllowed(ledger, { name, right });
    const replaced = isReplaced ? ' The current secret will stop working immediately.' : '';
    return { message: `${name} will have the role ${role}${end || ', without an expiry'}.${replaced}`, result };
  }
  await administratorChanges.run(async () => {
    if (!isByHostingService) refuseOtherSpelling(ledger, name);
    await commit({ kind: 'admin', name, right });
  });
  await keepCopy(adminHooks);
  return {
    message: `${name} has the role ${role} on all servers${end}.${isReplaced ? ` The previous secret of ${name} is no longer valid.` : ''}`,
    result,
  };
};

/** Two names that differ only in case look like one person, who would keep a role after being removed. */
function refuseOtherSpelling(ledger: Pick<Ledger, 'administrators'>, name: string): void {
  const names = ledger.administrators().map((one) => one.name);
  const present = names.find((one) => foldCase(one) === foldCase(name));
  if (present === undefined || names.includes(name)) return;
  throw new LicError(
    'ADMIN_FAILED',
    `${present} is already an administrator, and names must differ in more than case. Choose another name, or use "${present}" to replace that administrator's secret.`,
    { details: { reason: 'NAME_IN_USE' } },
  );
}

export const adminRemove: Verb<'adminRemove'> = async ({ adminHooks, ledger, commit }, { name, dryRun }, by) => {
  const isNamed = (one: { readonly name: string }): boolean => one.name === name;
  const isSignedIn = ledger.signIns?.().some(isNamed) === true;
  if (isSignedIn && !ledger.administrators().some(isNamed))
    throw new LicError(
      'UNKNOWN_ADMINISTRATOR',
      `${name} has a role from the identity provider. Revoke it there, and then run "lic admin sign-out ${name}".`,
    );
  if (dryRun === true) {
    assertAllowed(ledger, { name });
    const isOwn = ledger.administrators().some((one) => isNamed(one) && one.key === by);
    const effect = isOwn
      ? 'Your own secret will stop working immediately, and you will be signed out.'
      : `The secret for ${name} will stop working immediately.`;
    return { message: isSignedIn ? `${effect} ${signOutText(name)}` : effect, result: { name } };
  }
  await commit({ kind: 'admin', name });
  await keepCopy(adminHooks);
  if (isSignedIn) await commit({ kind: 'signOut', name });
  return { message: `${name} is no longer an administrator on any server.`, result: { name } };
};

export const adminSignOut: Verb<'adminSignOut'> = async ({ ledger, commit }, { name, dryRun }) => {
  requireSignIns(ledger);
  if (dryRun === true) {
    const rejection = ledger.signOutRejection(name);
    if (rejection !== undefined) throw refusalError(rejection);
    const hasSecret = ledger.administrators().some((one) => one.name === name && ledger.administratorBy(one.key));
    const secret = hasSecret ? ` The secret for ${name} keeps working.` : '';
    return { message: `${signOutText(name)}${secret}`, result: { name } };
  }
  await commit({ kind: 'signOut', name });
  return {
    message: `${name} is signed out everywhere, but can sign in again as long as the identity provider grants a role.`,
    result: { name },
  };
};

export const signOut: Verb<'signOut'> = async ({ ledger, commit }, _request, by) => {
  requireSignIns(ledger);
  await commit({ kind: 'signOut', key: by });
  return { message: 'You are signed out.', result: {} };
};

function assertAllowed(ledger: DryRunViews, change: Parameters<DryRunViews['adminRejection']>[0]): void {
  const rejection = ledger.adminRejection(change);
  if (rejection !== undefined) throw refusalError(rejection);
}

function signOutText(name: string): string {
  return `${name} will be signed out everywhere, but can sign in again as long as the identity provider grants them a role.`;
}

/** The change is in the ledger already. A failure must not pass for a refusal, after which a new secret is discarded. */
async function keepCopy(hooks: VerbContext['adminHooks']): Promise<void> {
  try {
    await hooks.keepAdministrators?.();
  } catch (cause) {
    throw new LicError(
      'UNKNOWN',
      'The change to the administrators was committed, but the hosting service could not save its own copy of the administrator list.',
      { cause },
    );
  }
}

/** Throws `LEDGER_VERSION` unless all servers know sign-ins and the role `helpdesk`. */
export function requireSignIns(ledger: Pick<Ledger, 'summary'>): void {
  const { ledgerVersion } = ledger.summary();
  if (ledgerVersion >= signInsVersion) return;
  throw new LicError(
    'LEDGER_VERSION',
    `Sign-ins and the helpdesk role require ledger version ${signInsVersion}, but version ${ledgerVersion} is active. Update all servers first.`,
  );
}
