import { instant } from '../../usage/instant.ts';
import type { SignInCommand, SignOutCommand } from '../commands/commands.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { Rejection } from '../contract/replies.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { SignIn } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { noteExpiry, recordedFields, senderBy } from './administrator-commands.ts';

/** Registers a sign-in, and records it as an action of the person. */
export function applySignIn(state: LedgerState, command: SignInCommand): LedgerReply {
  const { signIns, usedTokens } = state;
  const { key, name, subject, role, untilMs, token } = command;
  forgetExpired(state);
  if (usedTokens.has(token)) return rejected('TOKEN_USED', 'This token was used before. Sign in again.');
  if (senderBy(state, key) !== undefined || [...state.administrators.values()].some((one) => one.key === key))
    return rejected('KEY_IN_USE', 'This key is in use: each sign-in needs a new secret.');
  const own = [...signIns.values()].filter((one) => one.subject === subject);
  if (own.length >= ledgerLimits.signInsPerPersonMax) signIns.delete(own[0]!.key);
  else if (signIns.size >= ledgerLimits.signInsMax)
    return rejected('TOO_MANY_SIGN_INS', `There are ${signIns.size} sign-ins, which is the limit. Use a secret.`);
  signIns.set(key, { key, name, subject, role, untilMs });
  noteExpiry(state, key);
  usedTokens.set(token, command.tokenUntilMs);
  if (usedTokens.size > ledgerLimits.usedTokensMax) usedTokens.delete(usedTokens.keys().next().value!);
  const until = instant(untilMs);
  const about = `role: ${role}, until: ${until}, subject: ${subject}`;
  state.events.push({
    kind: 'act',
    by: name,
    verb: 'signIn',
    about,
    ...recordedFields(state, { role, until, subject }),
  });
  return ok;
}

/** Ends sign-ins. A person's own sign-out is recorded here; an administrator's request is recorded before. */
export function applySignOut(state: LedgerState, command: SignOutCommand): LedgerReply {
  forgetExpired(state);
  const ended = [...state.signIns.values()].filter((one) => isEndedBy(command, one));
  if (ended.length === 0) return notSignedIn(command.name);
  for (const { key, name } of ended) {
    state.signIns.delete(key);
    if (key === command.key)
      state.events.push({ kind: 'act', by: name, verb: 'signOut', about: '', ...recordedFields(state, {}) });
  }
  return ok;
}

/** Whether a `signOut` ends this sign-in. */
export function isEndedBy(command: SignOutCommand, { key, name }: Pick<SignIn, 'key' | 'name'>): boolean {
  return command.key === key || command.name === name;
}

/** Deletes expired sign-ins and tokens to keep the state small. Readers check the expiry themselves. */
function forgetExpired({ signIns, usedTokens, finalTimeMs: timeMs }: LedgerState): void {
  for (const { key, untilMs } of signIns.values()) if (untilMs <= timeMs) signIns.delete(key);
  for (const [token, untilMs] of usedTokens) if (untilMs <= timeMs) usedTokens.delete(token);
}

/** The rejection of a sign-out that finds no sign-in of this name, or of its own key. */
export function notSignedIn(name: string | undefined): Rejection {
  return rejected(
    'NOT_SIGNED_IN',
    name === undefined
      ? 'This secret is not of a sign-in, or the sign-in has ended.'
      : `${name} is not signed in. "lic admin list" shows who is.`,
  );
}
