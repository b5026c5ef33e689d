import { adminCommandFields } from './admin-commands.ts';
import { clientCommandFields, type item, type opening, type request } from './client-commands.ts';
import type { Checked } from './field-checks.ts';
import { leaderCommandFields, type settings } from './leader-commands.ts';

/**
 * The commands of the log. Every change of license state is one of these (docs/internals/architecture.md, Rules that
 * make it testable). A command is stored as JSON in UTF-8. The command types are derived from this table. All times are
 * milliseconds.
 */
export const commandFields = {
  ...clientCommandFields,
  ...adminCommandFields,
  ...leaderCommandFields,
};

type CommandFields = typeof commandFields;
type CommandOf<K extends keyof CommandFields> = Stamped & { readonly kind: K } & Checked<CommandFields[K]>;

interface Stamped {
  /**
   * The agreed clock (UTC, ms), which the leader stamps on every command. License time becomes `max(last applied, at)`
   * (guarantee I7 License time runs back only by a reset).
   */
  readonly at: number;
}

/** Any command of the log. */
export type LedgerCommand = { readonly [K in keyof CommandFields]: CommandOf<K> }[keyof CommandFields];

export interface LedgerSettings extends Checked<typeof settings> {}
export interface SessionOpening extends Checked<typeof opening> {}
/** A checkout's request for one feature. */
export interface CheckoutItem extends Checked<typeof item> {}

/**
 * A request of a session that is safe to repeat (I5). `apply` takes these steps, in this order:
 *
 * - Unknown session: `ENDED` while its end is remembered, or after a `recover` (a goodbye is `done` then); begun by a
 *   checkout with sequence 1, epoch 0 and an opening; else `UNKNOWN_SESSION`, never run.
 * - Sequence 1 with epoch 0 on a session that exists: a repeat by a client that has received no answer. A higher
 *   attempt raises the epoch, the same attempt is the same copy, and a lower attempt is `SUPERSEDED`. So is any attempt
 *   once the client has used an epoch (in a second request or a resume), so a delayed copy never unbinds a connection.
 * - Any other epoch than the session's: `SUPERSEDED`.
 * - The next sequence number is run, and a higher number is `REFUSED`. A lower number is answered with its current
 *   outcome: the grant while it is *active*, `ENDED` with the reason once it has ended or is *ending*, the queue entry,
 *   or the same denial. If its result was dropped (it is below the highest `awaited` received, or there were more than
 *   `ledgerLimits.resultsPerSessionMax`), it is `REFUSED`, and never run again.
 */
export interface SessionRequest extends Stamped, Checked<typeof request> {}

export type InitializeCommand = CommandOf<'open'>;
/** Commits the time that has been waited since forming or a recovery. */
export type WaitedCommand = CommandOf<'waited'>;
export type RecoverCommand = CommandOf<'recover'>;
export type InstallCommand = CommandOf<'install'>;
export type CheckoutCommand = CommandOf<'checkout'>;
export type CancelCommand = CommandOf<'cancel'>;
export type AssignCommand = CommandOf<'assign'>;
export type CheckinCommand = CommandOf<'checkin'>;
export type ResumeCommand = CommandOf<'resume'>;
export type GoodbyeCommand = CommandOf<'goodbye'>;
export type AcknowledgeCommand = CommandOf<'acknowledge'>;
export type ReclaimCommand = CommandOf<'reclaim'>;
export type SettleCommand = CommandOf<'settle'>;
export type DisconnectCommand = CommandOf<'disconnect'>;
export type RevokeCommand = CommandOf<'revoke'>;
export type PolicyCommand = CommandOf<'policy'>;
/** A part of a policy that is too large for one command. */
export type PolicyPartCommand = CommandOf<'policyPart'>;
export type MembersCommand = CommandOf<'members'>;
export type NameCommand = CommandOf<'name'>;
export type BorrowCommand = CommandOf<'borrow'>;
export type ConsumeCommand = CommandOf<'consume'>;
export type ReturnCommand = CommandOf<'return'>;
export type AcceptBorrowCommand = CommandOf<'acceptBorrow'>;
export type DrainCommand = CommandOf<'drain'>;
export type RaiseVersionCommand = CommandOf<'raiseVersion'>;
export type SignCommand = CommandOf<'sign'>;
export type AdminCommand = CommandOf<'admin'>;
export type ActCommand = CommandOf<'act'>;
/** Issues personal keys. */
export type UserAddCommand = CommandOf<'userAdd'>;
/** Removes the personal keys of some names. */
export type UserRemoveCommand = CommandOf<'userRemove'>;
/** Sets whether seats need a personal key. */
export type UserRequireCommand = CommandOf<'userRequire'>;
export type SignInCommand = CommandOf<'signIn'>;
export type SignOutCommand = CommandOf<'signOut'>;
export type NoticeCommand = CommandOf<'notice'>;
export type ConfigureCommand = CommandOf<'configure'>;
export type ProlongWaitCommand = CommandOf<'prolongWait'>;
export type ExtendLeasesCommand = CommandOf<'extendLeases'>;
export type ClockCommand = CommandOf<'clock'>;
export type ResetTimeCommand = CommandOf<'resetTime'>;
export type YieldCommand = CommandOf<'yield'>;
