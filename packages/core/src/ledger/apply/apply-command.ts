import type { AddedLine } from '../../usage/chain.ts';
import { trimBookings } from '../bookings/booked-seats.ts';
import { applyAcceptBorrow } from '../borrows/lost-borrows.ts';
import { applyReturn } from '../borrows/return-command.ts';
import { admitWaiters, serveAndAdmit } from '../checkout/admit-waiters.ts';
import { applyAssign } from '../checkout/serve-queue.ts';
import type { LedgerCommand } from '../commands/commands.ts';
import { rejectTooEarly } from '../commands/version-gates.ts';
import type { LedgerEvent } from '../contract/events.ts';
import { termsVersion } from '../contract/ledger-versions.ts';
import type { LedgerReply, LedgerResult } from '../contract/replies.ts';
import { ok, rejected } from '../contract/replies.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { advanceTime } from '../terms/license-time.ts';
import { finalizeSteps, followClock } from '../terms/time-steps.ts';
import { applyAct, applyAdmin, noteExpiry } from './administrator-commands.ts';
import { applyDisconnect, applyReclaim, applyRevoke, applySettle } from './ending-commands.ts';
import { applyInitialize, applyInstall } from './license-commands.ts';
import { applyMembers } from './members-command.ts';
import { applyName } from './name-command.ts';
import { applyNotice } from './notice-command.ts';
import { applyUserAdd, applyUserRemove, applyUserRequire } from './personal-key-commands.ts';
import { applyPolicy } from './policy-command.ts';
import { applyPolicyPart } from './policy-part-command.ts';
import { applyRaiseVersion } from './raise-version-command.ts';
import { usageRecordOf } from './recorded-events.ts';
import { applyResetTime } from './reset-time-command.ts';
import { applyResume } from './resume-command.ts';
import { applyRequest } from './session-requests.ts';
import { applyConfigure, applyProlongWait, applyRetireSettings } from './settings-commands.ts';
import { applySign } from './sign-command.ts';
import { applySignIn, applySignOut } from './sign-in-commands.ts';
import {
  applyDrain,
  applyEnableCheckouts,
  applyExtendLeases,
  applyRecover,
  applyWaited,
  applyYield,
} from './triad-commands.ts';

const noLines: readonly AddedLine[] = [];

/** The reply to every command before `open`. */
export const notFormed = rejected('NOT_FORMED', 'The ledger is not initialized: it has no license yet.');

/** Applies one command: first advances license time, then carries the command out. Has no effect outside `state`. */
export function applyCommand(state: LedgerState, command: LedgerCommand): LedgerResult {
  const reply = command.kind === 'open' ? applyInitialize(state, command) : applyFormed(state, command);
  if (state.isRescanDue) trimBookings(state);
  serveAndAdmit(state);
  const events = state.settle();
  return { reply, events, lines: state.version < termsVersion ? noLines : linesOf(state, events) };
}

function linesOf(state: LedgerState, events: readonly LedgerEvent[]): readonly AddedLine[] {
  const lines: AddedLine[] = [];
  for (const event of events) {
    const record = usageRecordOf(event, state);
    if (record !== undefined) lines.push(state.usage.add(record, state.timeMs));
  }
  return lines;
}

function applyFormed(state: LedgerState, command: Exclude<LedgerCommand, { kind: 'open' }>): LedgerReply {
  if (state.license === null) return notFormed;
  if (command.kind === 'clock') followClock(state, command);
  if (command.kind === 'acceptTime') finalizeSteps(state);
  advanceTime(state, command.at);
  admitWaiters(state);
  const tooEarly = rejectTooEarly(command, state.version);
  if (tooEarly !== undefined) return tooEarly;
  switch (command.kind) {
    case 'checkout':
    case 'cancel':
    case 'checkin':
    case 'goodbye':
    case 'acknowledge':
    case 'borrow':
    case 'consume':
      return applyRequest(state, command);
    case 'resume':
      return applyResume(state, command);
    case 'assign':
      return applyAssign(state, command);
    case 'reclaim':
      return applyReclaim(state, command);
    case 'settle':
      return applySettle(state, command);
    case 'disconnect':
      return applyDisconnect(state, command);
    case 'revoke':
      return applyRevoke(state, command);
    case 'acceptBorrow':
      return applyAcceptBorrow(state, command);
    case 'return':
      return applyReturn(state, command);
    case 'policy':
      return applyPolicy(state, command);
    case 'policyPart':
      return applyPolicyPart(state, command);
    case 'members':
      return applyMembers(state, command);
    case 'name':
      return applyName(state, command);
    case 'opened':
      return applyEnableCheckouts(state);
    case 'waited':
      return applyWaited(state, command);
    case 'recover':
      return applyRecover(state, command);
    case 'yield':
      return applyYield(state, command);
    case 'install':
      return applyInstall(state, command);
    case 'drain':
      return applyDrain(state, command);
    case 'raiseVersion':
      return applyRaiseVersion(state, command);
    case 'admin': {
      const reply = applyAdmin(state, command);
      if (reply.kind === 'ok' && command.right?.untilMs !== undefined) noteExpiry(state, command.right.key);
      return reply;
    }
    case 'act':
      return applyAct(state, command);
    case 'userAdd':
      return applyUserAdd(state, command);
    case 'userRemove':
      return applyUserRemove(state, command);
    case 'userRequire':
      return applyUserRequire(state, command);
    case 'signIn':
      return applySignIn(state, command);
    case 'signOut':
      return applySignOut(state, command);
    case 'notice':
      return applyNotice(state, command);
    case 'extendLeases':
      return applyExtendLeases(state, command);
    case 'configure':
      return applyConfigure(state, command);
    case 'retireSettings':
      return applyRetireSettings(state);
    case 'prolongWait':
      return applyProlongWait(state, command);
    case 'sign':
      return applySign(state, command);
    case 'resetTime':
      return applyResetTime(state, command);
    case 'incident':
      state.events.push({ kind: 'incident', code: command.code, text: command.text });
      return ok;
    // These commands only advance license time, which was done above.
    case 'tick':
    case 'clock':
    case 'acceptTime':
      return ok;
  }
}
