import { LicError } from '@lic/interfaces';
import type { License } from '../license/license.ts';
import { licenseSetHash } from '../license/license-set.ts';
import { administratorBy } from './apply/administrator-commands.ts';
import { applyCommand, notFormed } from './apply/apply-command.ts';
import { installable } from './apply/license-commands.ts';
import { mayTakeLong } from './apply/long-commands.ts';
import { preparePolicy } from './apply/policy-command.ts';
import { prepareLastPart } from './apply/policy-part-command.ts';
import { canRetireSettings } from './apply/settings-commands.ts';
import { AssignmentPlanner, type QueueViews } from './assignment/assignment-planner.ts';
import { borrowBy } from './borrows/borrow-records.ts';
import { decodeCommand } from './commands/command-codec.ts';
import type {
  InitializeCommand,
  InstallCommand,
  LedgerCommand,
  PolicyCommand,
  PolicyPartCommand,
} from './commands/commands.ts';
import { whyUndecodable } from './commands/version-gates.ts';
import { knowsVersion, type LedgerVersionRange, ledgerVersions } from './contract/ledger-versions.ts';
import { ledgerLimits } from './contract/limits.ts';
import type { PersonalKeyViews } from './contract/personal-keys.ts';
import { serialOf } from './contract/public-ids.ts';
import { rejected } from './contract/replies.ts';
import type { GrantView, NamedSeatView, PoolView, QueueView } from './contract/views.ts';
import type { DirectoryViews, Ledger, SettingsViews } from './ledger.ts';
import { idleMsOfGrant } from './policy/feature-settings.ts';
import { userKey } from './pools/holders.ts';
import { entriesOf } from './pools/pools.ts';
import { locateUser, locationDependencies } from './queries/client-location.ts';
import { type DryRunViews, dryRunViews } from './queries/dry-runs.ts';
import { forecast } from './queries/forecast.ts';
import { type HoldingViews, holdingsOf, sessionsInTheWay } from './queries/holdings.ts';
import { type OpeningViews, openingViews } from './queries/opening-times.ts';
import { type PersonalKeySteps, personalKeyViews } from './queries/personal-key-views.ts';
import { explainPolicy } from './queries/policy-explanation.ts';
import { previewPolicy } from './queries/policy-report.ts';
import { type PoolViews, poolViews, shownPools, viewWholePool } from './queries/pool-views.ts';
import { replyWithoutEffect } from './queries/reply-without-effect.ts';
import { viewOverReserved, viewReservations } from './queries/reserved-seats.ts';
import { seatsAtEnd } from './queries/seats-at-end.ts';
import { shownDenial } from './queries/shown-denial.ts';
import { surpluses, surplusGrants } from './queries/surplus.ts';
import { previewTimeReset, viewTimeSteps } from './queries/time-views.ts';
import { grantsOf, queuedCheckoutsOf } from './sessions/sessions.ts';
import { readSnapshot } from './snapshot/snapshot-reader.ts';
import { type PendingSnapshot, writeSnapshot } from './snapshot/snapshot-writer.ts';
import { sortedAdministrators } from './state/administrator-fields.ts';
import type { IndexedPolicy } from './state/indexed-policy.ts';
import { LedgerState } from './state/ledger-state.ts';
import {
  viewBorrow,
  viewGrant,
  viewLinger,
  viewNamedSeat,
  viewQueuedCheckout,
  viewSession,
} from './state/record-views.ts';
import type { Grant, QueuedCheckout } from './state/records.ts';
import { nextDeadlineMs, rewindTime } from './terms/license-time.ts';
import { supersededAmong } from './terms/superseded-licenses.ts';

const nobody: readonly string[] = [];

/** Options of {@link createLedger}. */
export interface LedgerOptions {
  /**
   * Verifies a license text (signature by the vendor, format). If it rejects, the server is fenced before that entry.
   */
  verifyLicense(text: string): Promise<void> | void;
  /** The hash of a license text, to check the one that the command names; absent: not checked. */
  licenseHashOf?(text: string): Promise<string> | string;
  /**
   * Replaces `parseLicense`, for example by a cache: parsing a license with thousands of features takes long, and
   * `verifyLicense` has parsed it before.
   */
  readLicense?(text: string): License;
  /**
   * The ledger versions that are known. Default: those of this code. Tests use other ranges to simulate servers of
   * other releases.
   */
  readonly versions?: LedgerVersionRange;
  /**
   * Sets the license time of a restored snapshot back to at most this. Only for a license without servers, whose store
   * stays at an early ledger version because older products share it. Servers use `resetTime` (I7).
   */
  readonly restoredTimeMsMax?: number;
  /**
   * Runs the long work of `prepare` and `restore` in time slices, and returns undefined if the work is done already. Default: `apply`
   * does that work, in one piece.
   */
  runInSlices?(work: Iterator<void, void>): Promise<void> | undefined;
}

/** What `prepare` has done for the next `apply`, so that no work is done twice. */
interface Prepared {
  readonly bytes: Uint8Array;
  readonly command: LedgerCommand | LicError;
  policy?: IndexedPolicy | undefined;
}

/** Creates an empty ledger. The first command initializes it. */
export function createLedger(
  options: LedgerOptions,
): Ledger &
  DirectoryViews &
  DryRunViews &
  HoldingViews &
  OpeningViews &
  PersonalKeySteps &
  PersonalKeyViews &
  PoolViews &
  QueueViews &
  SettingsViews {
  const { versions = ledgerVersions } = options;
  const readLicense = options.readLicense?.bind(options);
  let state = new LedgerState(versions, readLicense);
  let prepared: Prepared | undefined;
  let snapshots: readonly PendingSnapshot[] = [];
  const snapshot = (): PendingSnapshot => {
    if (snapshots.length >= ledgerLimits.snapshotsMax) snapshots[0]!.abort();
    const begun = writeSnapshot(state, (ended) => {
      snapshots = snapshots.filter((one) => one !== ended);
    });
    snapshots = [...snapshots, begun];
    return begun;
  };

  const planAssignments: QueueViews['planAssignments'] = (presenceOf) => new AssignmentPlanner(() => state, presenceOf);

  function* addPolicy(to: Prepared, command: PolicyCommand | PolicyPartCommand): Generator<void, void> {
    to.policy = yield* command.kind === 'policy' ? preparePolicy(state, command) : prepareLastPart(state, command);
  }

  return {
    prepare(bytes) {
      const command = decode(state, bytes);
      prepared = { bytes, command };
      if (command instanceof LicError) return undefined;
      const version = versionNeeded(state, command);
      if (version !== undefined && !knowsVersion(versions, version))
        return Promise.reject(unknownVersion(version, versions));
      if (command.kind === 'open' || command.kind === 'install') return verify(options, command);
      const hasPolicy = command.kind === 'policy' || command.kind === 'policyPart';
      const preparing = hasPolicy ? options.runInSlices?.(addPolicy(prepared, command)) : undefined;
      // After a promise, all servers apply the command at the same time, and Raft does not take the pause for a failure.
      return preparing ?? (mayTakeLong(state, command) ? Promise.resolve() : undefined);
    },
    apply(_index, bytes) {
      const { command, policy }: Prepared =
        prepared?.bytes === bytes ? prepared : { bytes, command: decode(state, bytes) };
      prepared = undefined;
      if (command instanceof LicError) return { reply: rejected(command.code, command.message), events: [], lines: [] };
      state.nextPolicy = policy;
      const result = applyCommand(state, command);
      state.nextPolicy = undefined;
      return result;
    },
    snapshot,
    async restore(chunks) {
      state = await readSnapshot(chunks, versions, { readLicense, runInSlices: options.runInSlices?.bind(options) });
      rewindTime(state, options.restoredTimeMsMax ?? Infinity);
      prepared = undefined;
    },
    hash: () => state.hash(),
    summary: () => ({
      licenseTimeMs: state.timeMs,
      timeSteps: viewTimeSteps(state),
      licenseHash: state.license === null ? null : state.licenseHash,
      settings: state.settings,
      isOpen: state.isOpen,
      isYielding: state.isYielding,
      rivals: state.rivals,
      ledgerVersion: state.version,
      recoveredAtMs: state.recoveredAtMs === 0 ? null : state.recoveredAtMs,
      recoveryStampMs: state.recoveredAtMs === 0 ? null : state.recoveredAtMs + state.steps.recoveryShiftMs,
      drained: state.drained.size === 0 ? nobody : [...state.drained].sort(),
      sessions: state.sessions.size,
      grants: state.grants.size + state.lingers.size + state.borrows.size,
      queued: state.queuedCheckouts.size,
    }),
    previewTimeReset: (request) => previewTimeReset(state, request),
    replyWithoutEffect: (command) => replyWithoutEffect(state, command),
    usage() {
      const { records, hash, unsigned, unsignedSinceMs } = state.usage;
      return { records, hash, unsigned, unsignedSinceMs };
    },
    license: () => state.license,
    licenseText: () => (state.license === null ? null : state.licenseText),
    licenseTexts: () => (state.license === null ? [] : [state.licenseText, ...state.otherTexts]),
    formerLicenseHashes: () => state.formerLicenseHashes,
    superseded: (licenses = state.licenses) => supersededAmong(state, licenses),
    pools: (nowMs) => [...viewPools(state, nowMs)],
    walkPools: (nowMs) => viewPools(state, nowMs),
    reservations: (pool, countMax) => viewReservations(state, pool, countMax),
    surpluses: () => surpluses(state),
    surplusGrants: (feature, version) => surplusGrants(state, feature, version),
    seatsAtEnd: (ids) => seatsAtEnd(state, ids),
    session(id) {
      const session = state.sessionsById.get(id);
      return session === undefined ? undefined : viewSession(session, state.leases);
    },
    sessionIds: () => map(state.sessions.walk(), ({ id }) => id),
    grant(id) {
      const grant = state.grants.get(serialOf('g', id));
      return grant === undefined ? undefined : viewGrant(grant);
    },
    borrow(id) {
      const borrow = borrowBy(state, id);
      return borrow === undefined ? undefined : viewBorrow(borrow);
    },
    grantsOf(id) {
      const session = state.sessionsById.get(id);
      return session === undefined ? [] : grantsOf(session).map(viewGrant);
    },
    grantCountOf: (id) => state.sessionsById.get(id)?.grants ?? 0,
    grants: (above) => viewAll(state, above),
    namedSeats: () => viewNamedSeats(state),
    userKey: (user) => userKey(state, user),
    queueOf(id) {
      const session = state.sessionsById.get(id);
      return session === undefined ? [] : queuedCheckoutsOf(session).map(viewQueuedCheckout);
    },
    isQueued: (entry) => state.queuedCheckouts.get(serialOf('q', entry)) !== undefined,
    assignable(isBound) {
      const planner = planAssignments((session) => (isBound(session) ? 'present' : 'absent'));
      return planner.next({ countMax: Infinity, areTermsChanging: false });
    },
    planAssignments,
    queue(name) {
      const queue = state.features.get(name)?.queue;
      return viewWaiting(queue === undefined ? [] : [...entriesOf(queue)]);
    },
    queuedAbove: (serial) => map(state.queuedCheckouts.walk(serial), viewQueuedCheckout),
    queueNameOf: (name) => state.features.get(name)?.queue.name ?? name,
    queueHeads: () =>
      [...state.queued]
        .flatMap(({ checkouts, outside }) => checkouts.first() ?? outside.first() ?? [])
        .sort((a, b) => a.serial - b.serial)
        .map(viewQueuedCheckout),
    endingGrants: () => viewGrants(state.endingGrants.walk()),
    nextDeadlineMs: () => nextDeadlineMs(state),
    forecast: (supposed) => forecast(state, supposed),
    shownDenial: (denial, attempt, wording) => shownDenial(state, denial, attempt, wording),
    holdingsOf: (session, shortage) => holdingsOf(state, session, shortage),
    sessionsInTheWay: (who, shortage) => sessionsInTheWay(state, who, shortage),
    ...dryRunViews(() => state),
    ...openingViews(() => state),
    ...personalKeyViews(() => state),
    ...poolViews(() => state),
    administrators: () => sortedAdministrators(state.administrators),
    roleSinceMs: (key) => state.roleSinceMs.get(key),
    administratorBy: (key) => administratorBy(state, key),
    signIns: () => [...state.signIns.values()].filter(({ untilMs }) => state.timeMs < untilMs),
    acknowledgements: () => [...state.acknowledgements.values()],
    policy: () =>
      state.policyDocument === undefined ? null : { text: state.policyText, document: state.policyDocument },
    installRefusal(texts) {
      const found = state.license === null ? notFormed : installable(state, texts);
      return 'kind' in found ? { code: found.code, message: found.message } : null;
    },
    previewPolicy: (document, supposed) => previewPolicy(state, document, supposed),
    groupsOf: (user) => [...(state.userGroups?.of(user) ?? [])],
    explainGroups: (user) => state.userGroups?.explain(user) ?? [],
    directoryLinks: () => state.userGroups?.links ?? [],
    directoryGroup: (directory) => state.directory.byName.get(directory),
    explainPolicy: (feature, requester) => explainPolicy(state, feature, requester),
    locateUser: (feature, requester) => locateUser(state, feature, requester),
    locationDependencies: (feature, requester, code) => locationDependencies(state, feature, requester, code),
    overReserved: () => viewOverReserved(state),
    idleMsFor(id) {
      const grant = state.grants.get(serialOf('g', id));
      return grant === undefined ? undefined : idleMsOfGrant(state, grant);
    },
    shortestHoldMs: () => state.leases.shortestHoldMs,
    longestHoldMs: () => state.leases.longestHoldMs,
    longestLeaseMs: () => state.leases.longestLeaseMs,
    earlierSettings: () => state.earlierSettings?.longest,
    canRetireSettings: () => canRetireSettings(state),
    leaseExtensionMs: () => state.leaseExtensionMs,
    endingHoldMs: ({ holdMs }) => holdMs + state.leases.extraHoldMs,
  };
}

/** A spare seat is shown like one that was never assigned: not at all. */
function* viewNamedSeats(state: LedgerState): Generator<NamedSeatView> {
  for (const seat of state.namedSeats.walk()) if (seat.user !== '') yield viewNamedSeat(seat);
}

function decode(state: LedgerState, bytes: Uint8Array): LedgerCommand | LicError {
  try {
    const command = decodeCommand(bytes);
    const problem = whyUndecodable(command, state.version);
    return problem === undefined ? command : new LicError('BAD_COMMAND', problem);
  } catch (error) {
    if (error instanceof LicError) return error;
    throw error;
  }
}

/** The ledger version that must be known to apply the command; undefined: none. */
function versionNeeded(state: LedgerState, command: LedgerCommand): number | undefined {
  if (command.kind === 'open' || command.kind === 'raiseVersion') return command.ledgerVersion;
  return state.version === 0 ? undefined : state.version;
}

async function verify(options: LedgerOptions, command: InitializeCommand | InstallCommand): Promise<void> {
  const { license, others = [], licenseHash } = command;
  const hashes: string[] = [];
  for (const text of [license, ...others]) {
    await options.verifyLicense(text);
    const hash = await options.licenseHashOf?.(text);
    if (hash !== undefined) hashes.push(hash);
  }
  if (hashes.length === 0) return;
  const found = licenseSetHash(hashes);
  if (found !== licenseHash)
    throw new LicError(
      'LICENSE_HASH',
      `A license in the log does not match its hash (expected: ${licenseHash}, found: ${found}).`,
    );
}

function unknownVersion(version: number, { min, max }: LedgerVersionRange): LicError {
  return new LicError(
    'LEDGER_VERSION',
    `Ledger version ${version} is active, but this server knows ${min} to ${max}. It can't apply log entries until it is updated.`,
    { details: { version, min, max } },
  );
}

function viewPools(state: LedgerState, nowMs?: number): IterableIterator<PoolView> {
  return map(shownPools(state), (pool) => viewWholePool(state, pool, nowMs));
}

function viewGrants(grants: IterableIterator<Grant>): IterableIterator<GrantView> {
  return map(grants, viewGrant);
}

/** Skips the entries that have left their queue since the list was made. */
function* viewWaiting(entries: readonly QueuedCheckout[]): IterableIterator<QueueView> {
  for (const entry of entries) if (entry.isLive) yield viewQueuedCheckout(entry);
}

function* viewAll(state: LedgerState, above?: number): IterableIterator<GrantView> {
  yield* viewGrants(state.grants.walk(above));
  yield* map(state.lingers.walk(), viewLinger);
  yield* map(state.borrows.walk(), viewBorrow);
}

function* map<A, B>(items: Iterable<A>, to: (item: A) => B): IterableIterator<B> {
  for (const item of items) yield to(item);
}
