import type { LicError, StateMachine } from '@lic/interfaces';
import type { License } from '../license/license.ts';
import type { PolicyDocument, RequesterAttributes } from '../policy/document.ts';
import type { DirectoryLookup, UserGroup } from '../policy/user-groups.ts';
import type { UsageHead } from '../usage/usage-chain.ts';
import type { InstallCommand, LedgerCommand, LedgerSettings } from './commands/commands.ts';
import type { Denial } from './contract/denial.ts';
import type { DenialCode } from './contract/denial-codes.ts';
import type { PersonalKeyViews } from './contract/personal-keys.ts';
import type { LedgerReply, LedgerResult } from './contract/replies.ts';
import type { TimeResetPreview, TimeStepsView } from './contract/time-views.ts';
import type {
  Acknowledgement,
  Administrator,
  AssignableView,
  DirectoryGroupView,
  GrantView,
  NamedSeatView,
  OverReservedView,
  PoolView,
  QueueView,
  ReservationView,
  RivalServer,
  SeatsAtEnd,
  SessionView,
  SignIn,
  SupersededLicense,
  SurplusView,
} from './contract/views.ts';
import type { ClientLocation, LocationDependency } from './queries/client-location.ts';
import type { Forecast, SupposedCheckout } from './queries/forecast.ts';
import type { PolicyExplanation } from './queries/policy-explanation.ts';
import type { PolicyPreview } from './queries/policy-report.ts';
import type { DeniedAttempt } from './queries/shown-denial.ts';
import type { ResetRequest } from './terms/reset-plan.ts';

/**
 * The replicated state of a triad: pure and deterministic, with views for the server that hosts it. Views reflect the
 * last applied command, cost O(1) or O(log n) unless noted, and are copies that stay valid.
 */
export interface Ledger extends StateMachine<LedgerResult>, Partial<PersonalKeyViews> {
  summary(): LedgerSummary;
  /**
   * The reply to a command that would change nothing, because it names a session or borrow that does not exist.
   * Undefined: the command may have an effect and must go through the log.
   */
  replyWithoutEffect(command: LedgerCommand): LedgerReply | undefined;
  /** What `resetTime` would do as of the last command. Null if it would be rejected. O(borrows that steps ended). */
  previewTimeReset(request: ResetRequest): TimeResetPreview | null;
  /** The head of the usage record. */
  usage(): UsageHead;
  /**
   * The active license, or null before `open`. For several files, the first one with the features of all, so a
   * feature and version may occur more than once.
   */
  license(): License | null;
  /** The (first) license's text as it was signed, or null. */
  licenseText(): string | null;
  /** The texts of all active license files, in order; none before `open`. */
  licenseTexts(): readonly string[];
  /** The hashes of the sets of licenses that reloads have replaced under ledger version 12 or later. */
  formerLicenseHashes?(): readonly string[];
  /** The licenses that count in a set although they were once superseded. The default is the active set. */
  superseded(licenses?: readonly License[]): readonly SupersededLicense[];
  /**
   * The pools in the license's order, then removed pools that still have grants (count 0). O(pools). `nowMs` is the
   * present license time, since a period in which nothing was counted ends without a command. Default: the time of the
   * last command.
   */
  pools(nowMs?: number): readonly PoolView[];
  /** The pools, iterated lazily. Commands may be applied meanwhile: each pool is shown as it is when it is reached. */
  walkPools(nowMs?: number): IterableIterator<PoolView>;
  /** The first `countMax` reservations behind a pool's `reserved`, in the order of their rules. */
  reservations?(pool: Pick<PoolView, 'feature' | 'version'>, countMax: number): readonly ReservationView[];
  /** The pools that have more seats in use than the license's count and overdraft. O(pools). */
  surpluses?(): readonly SurplusView[];
  /** The ids of a pool's active grants for which its older grants and borrows leave too few seats. Sorts the pool's grants. */
  surplusGrants?(feature: string, version: string): readonly string[];
  /** What would become of the seats if these grants were revoked, or this borrow returned. O(ids). */
  seatsAtEnd?(ids: readonly string[]): SeatsAtEnd;
  session(id: string): SessionView | undefined;
  /** The ids of all sessions, oldest first; O(n) to iterate. */
  sessionIds(): IterableIterator<string>;
  grant(id: string): GrantView | undefined;
  /** A borrow by the client's own id, or by its id in reports (`b12`). */
  borrow(id: string): GrantView | undefined;
  /** The session's grants; O(its grants). */
  grantsOf(session: string): readonly GrantView[];
  /** The number of the session's grants; O(1). */
  grantCountOf?(session: string): number;
  /**
   * All grants, iterated lazily, oldest first: those of sessions, then the *lingering* ones, then the *borrowed* ones.
   *
   * @param above Skips the grants of sessions up to the one with this number in its id.
   */
  grants(above?: number): IterableIterator<GrantView>;
  /**
   * All seats that have or had a named user, in the order of their first assignment. Includes features that are no
   * longer licensed.
   */
  namedSeats(): IterableIterator<NamedSeatView>;
  queueOf(session: string): readonly QueueView[];
  /** Whether the queue entry with this id still waits; O(1). */
  isQueued?(entry: string): boolean;
  /**
   * The entries whose session `isBound` and that the free seats can serve together, in the order in which to assign
   * them. If the seats don't suffice for an entry, no later entry gets a seat that it could use, so that a large request
   * does not starve. An entry that accepts a lower version may still be served. Entries of unbound sessions keep their
   * position and are skipped. An entry that gets only a part of its count is listed only as the sole one of its queue.
   * O(queue entries). Empty while checkouts are not open. The caller decides when a queue may be served at all
   * (guarantee Q3 Queue order).
   */
  assignable(isBound: (session: string) => boolean): readonly AssignableView[];
  /**
   * Iterates lazily over a feature's queue from its head, and then over the checkouts that wait for a limit.
   * Includes entries for features that share pools with it. An entry that waits throughout is seen exactly once.
   */
  queue(feature: string): IterableIterator<QueueView>;
  /** The name of a feature's queue. All features that share pools under the active license have the same queue. */
  queueNameOf(feature: string): string;
  /**
   * The first entry of each queue. A new leader waits at most one second for the clients of these entries to resume.
   * If a queue has only checkouts that wait for a limit, it is the first of these.
   */
  queueHeads(): readonly QueueView[];
  /** All grants that are *ending*; O(their number). */
  endingGrants(): IterableIterator<GrantView>;
  /**
   * The next license time at which a feature begins or expires or a queue entry times out, or null. It may be now: a
   * command ends at most `ledgerLimits.endsPerCommandMax` due items, and leaves the rest to the next command.
   */
  nextDeadlineMs(): number | null;
  /** Predicts the outcome of a checkout by a client that holds nothing yet, as of the last command. Changes nothing. */
  forecast(supposed: SupposedCheckout): Forecast;
  /**
   * Converts a stored denial to what its client is told: it has today's wording, and `earliestMs` only if more seats
   * are free then under the active license. Changes nothing.
   *
   * @param wording `stored` keeps the stored wording, for a caller that masks names and then calls `wordedDenial`.
   */
  shownDenial(denial: Denial, attempt: DeniedAttempt, wording?: 'shown' | 'stored'): Denial;
  /** All administrators sorted by name, including those whose role has expired. */
  administrators(): readonly Administrator[];
  /** The license time at which the expiry of this key's role was set. Undefined before ledger version 16. */
  roleSinceMs?(key: string): number | undefined;
  /** The sign-ins that have not expired, the oldest first. O(their number). */
  signIns?(): readonly SignIn[];
  /** The administrator or sign-in with this public key; undefined also if the role has expired. O(administrators). */
  administratorBy(key: string): Administrator | undefined;
  /** The acknowledged notices, the oldest first. O(their number). */
  acknowledgements(): readonly Acknowledgement[];
  /** The active policy, as text and parsed. Null if none was ever set. */
  policy(): { readonly text: string; readonly document: PolicyDocument } | null;
  /**
   * Previews a policy's changes and denials, against the state at the generator's first step. O(grants + queue
   * entries), in steps of less than a millisecond. The caller may apply commands between the steps, and must call
   * `return` if it stops early. `supposed`: members of directory groups, in place of the stored ones.
   */
  previewPolicy(document: PolicyDocument, supposed?: DirectoryLookup): Generator<void, PolicyPreview>;
  /** Why a reload of these licenses would be rejected as of the last command; null if it would be accepted. */
  installRefusal(
    texts: Pick<InstallCommand, 'license' | 'others' | 'anyServers'>,
  ): Pick<LicError, 'code' | 'message'> | null;
  /** The form of a user's name by which seats compare it: without case, unless the policy keeps it, and without a listed domain. */
  userKey?(user: string): string;
  /** The groups of the active policy that this user is a member of. */
  groupsOf(user: string): readonly string[];
  /**
   * The verdict of a checkout's policy stage on one seat for `requester`, and the rules that match. Changes nothing.
   */
  explainPolicy(feature: string, requester: RequesterAttributes): PolicyExplanation;
  /** Where the requester's user has or awaits seats, preferably of `feature`. O(grants + queue entries), in steps. */
  locateUser?(feature: string, requester: RequesterAttributes): Generator<void, ClientLocation | undefined>;
  /**
   * The rules through which the requester's unknown host or address could reverse the outcome of a checkout. `code` is
   * the denial without them, or undefined for a grant. O(rules).
   */
  locationDependencies?(
    feature: string,
    requester: RequesterAttributes,
    code: DenialCode | undefined,
  ): readonly LocationDependency[];
  /** The features of which the policy reserves more seats than are licensed now. O(pools). */
  overReserved?(): readonly OverReservedView[];
  /** How long a grant may be idle before it is made *ending*, ms. Undefined if there is no limit, or no such grant. */
  idleMsFor(grant: string): number | undefined;
  /** The shortest hold that a session can have under the license, settings and extension in effect, ms. */
  shortestHoldMs(): number;
  /** The longest hold that any grant can have under the license, settings and extension in effect, ms. */
  longestHoldMs(): number;
  /** The longest lease of the active license, ms. */
  longestLeaseMs(): number;
  /** By how much the leader may extend each lease, ms. */
  leaseExtensionMs(): number;
  /** How long an unacknowledged *ending* grant is held, ms. */
  endingHoldMs(grant: Pick<GrantView, 'holdMs'>): number;
}

/** The ledger's views of the settings that were replaced. */
export interface SettingsViews {
  /** Settings whose holds cover those of all replaced settings. Undefined once those are retired. */
  earlierSettings(): LedgerSettings | undefined;
  /** Whether `retireSettings` would have an effect. O(grants + queue entries) while there are earlier settings. */
  canRetireSettings(): boolean;
}

/** The ledger's views of the groups that come from a directory. */
export interface DirectoryViews {
  /** Each group of the active policy that names a directory group, with that name. */
  directoryLinks(): readonly (readonly [name: string, directory: string])[];
  /** A directory group by the name that policies give it. Undefined if nothing of it is stored. */
  directoryGroup(directory: string): DirectoryGroupView | undefined;
  /** The groups of the active policy whose rules apply to this user, and why. */
  explainGroups(user: string): readonly UserGroup[];
}

/** The state as a whole, for status and for the server's own decisions. */
export interface LedgerSummary {
  readonly licenseTimeMs: number;
  readonly timeSteps: TimeStepsView;
  readonly licenseHash: string | null;
  readonly settings: LedgerSettings | null;
  /** Whether checkouts are open (guarantee M1 Forming and M5 Recovery). */
  readonly isOpen: boolean;
  /**
   * Nothing new is granted, because another instance of the license grants (guarantee M9 One
   * instance grants).
   */
  readonly isYielding: boolean;
  /** The servers of the instances that it yields to. Empty if the yielding began before ledger version 16. */
  readonly rivals: readonly RivalServer[];
  readonly ledgerVersion: number;
  /** License time of the newest `recover`, or null. */
  readonly recoveredAtMs: number | null;
  /** The same as it was stamped. No reset of license time corrects it, so it identifies the recovery. */
  readonly recoveryStampMs: number | null;
  readonly drained: readonly string[];
  readonly sessions: number;
  readonly grants: number;
  readonly queued: number;
}
