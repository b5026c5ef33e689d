import { applyAdmin } from './apply/administrator-commands.ts';
import { isEndedBy } from './apply/sign-in-commands.ts';
import type { LedgerCommand } from './commands/commands.ts';
import { mayActAs } from './contract/admin-roles.ts';
import type { Administrator } from './contract/views.ts';
import type { Ledger } from './ledger.ts';

/**
 * The administrator or sign-in with this key, with the role that holds however many of the `unapplied` commands turn out to be
 * committed. That is the lowest role and the earliest expiry after any prefix of the commands. So these commands can
 * revoke a role, but can't grant one. A command that the ledger would reject changes nothing.
 *
 * @param unapplied Commands that follow the ledger's state in the log, in order. For commands other than `admin`,
 * `signOut` and `recover`, only the timestamp matters.
 */
export function administratorThroughout(
  ledger: Pick<Ledger, 'administratorBy' | 'administrators' | 'signIns' | 'summary'>,
  key: string,
  unapplied: readonly LedgerCommand[],
): Administrator | undefined {
  const applied = ledger.administratorBy(key);
  if (applied === undefined || unapplied.length === 0) return applied;
  if ('subject' in applied) return unapplied.some((command) => endsSignIn(command, applied)) ? undefined : applied;
  const { licenseTimeMs: timeMs } = ledger.summary();
  const administrators = new Map(ledger.administrators().map((one) => [one.name, one]));
  const signIns = new Set(ledger.signIns?.().map((one) => one.key));
  const state = { timeMs, administrators, signIns, events: [] };
  let { role, untilMs = Number.POSITIVE_INFINITY } = applied;
  for (const command of unapplied) {
    state.timeMs = Math.max(state.timeMs, command.at);
    if (command.kind === 'admin') applyAdmin(state, command);
    const next = administrators.get(applied.name);
    if (next?.key !== key) return undefined;
    if (mayActAs(role, next.role)) role = next.role;
    // Neither role includes the other, so neither is certain.
    else if (!mayActAs(next.role, role)) return undefined;
    untilMs = Math.min(untilMs, next.untilMs ?? untilMs);
  }
  return state.timeMs < untilMs ? { ...applied, role, ...(Number.isFinite(untilMs) ? { untilMs } : {}) } : undefined;
}

function endsSignIn(command: LedgerCommand, signIn: Administrator): boolean {
  if (command.kind === 'recover') return true;
  return command.at >= (signIn.untilMs ?? 0) || (command.kind === 'signOut' && isEndedBy(command, signIn));
}
