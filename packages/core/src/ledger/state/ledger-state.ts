import { IndexedHeap } from '@lic/runtime/internal/collections';
import type { License } from '../../license/license.ts';
import { parseLicense } from '../../license/parse-license.ts';
import type { PolicyDocument } from '../../policy/document.ts';
import { membershipsOf } from '../../policy/name-table.ts';
import { PolicyIndex, ruleSetsOf } from '../../policy/policy-index.ts';
import { UserGroups } from '../../policy/user-groups.ts';
import { UserNames } from '../../policy/user-names.ts';
import { IdIndex } from '../collections/id-index.ts';
import { RecordTable } from '../collections/record-table.ts';
import { SortedList } from '../collections/sorted-list.ts';
import type { InstallCommand } from '../commands/commands.ts';
import type { LedgerEvent } from '../contract/events.ts';
import {
  directoryVersion,
  type LedgerVersionRange,
  ledgerVersions,
  nameMatchingVersion,
  personalKeysVersion,
} from '../contract/ledger-versions.ts';
import { type IndexedPolicy, policyUnder } from './indexed-policy.ts';
import { LedgerGlobals, streamGlobals } from './ledger-globals.ts';
import { LimitDraws } from './limit-draws.ts';
import { LimitPlaces } from './limit-places.ts';
import { LimitShares } from './limit-shares.ts';
import { LimitWaiters } from './limit-waiters.ts';
import { writeRecord } from './record-fields.ts';
import { kinds } from './record-kinds.ts';
import type {
  BookingKey,
  Borrow,
  Feature,
  Grant,
  Holder,
  KnownEnd,
  LedgerRecord,
  Linger,
  NamedSeat,
  Pool,
  Queue,
  QueuedCheckout,
  Result,
  Session,
  Share,
} from './records.ts';
import { exactNames, type SeatNames, seatNamesUnder } from './seat-names.ts';
import type { Consumption, DeniedCheckout, EndedSession, LapsedBorrow, Meter } from './standalone-records.ts';
import { MultisetHash, RecordHash } from './state-hash.ts';

/** Lease and hold times from the license and the settings, in whole milliseconds. */
export interface LeaseBounds {
  /** The lease of sessions that have neither grants nor queue entries. */
  readonly baseLeaseMs: number;
  readonly baseHoldMs: number;
  /** The longest lease among all features and the default. */
  readonly longestLeaseMs: number;
  /** These two holds have the same scope, and also cover the earlier settings. */
  readonly longestHoldMs: number;
  readonly shortestHoldMs: number;
  /**
   * The time that the lease extension adds to each hold. It is included in the two bounds above, but not in
   * `baseHoldMs` or in stored records.
   */
  readonly extraHoldMs: number;
}

/** A number of distinct denials that are being counted. */
export interface DeniedCounts {
  total: number;
  readonly byAddress: Map<string, number>;
}

const newDeniedCounts = (): DeniedCounts => ({ total: 0, byAddress: new Map() });

/** The license files of one command. */
export interface LicenseSet {
  readonly licenses: readonly License[];
  /** All files, combined by `combineLicenses`. */
  readonly license: License;
}

/** The number of changed records that triggers a hash update. That is a few milliseconds of work. */
const dirtyMax = 4_096;

function closesEarlier(a: Meter, b: Meter): boolean {
  return a.endMs < b.endMs || (a.endMs === b.endMs && a.serial < b.serial);
}

/** Notified before each record changes, so that a frozen view can copy it. */
export interface StateObserver {
  beforeChange(record: LedgerRecord): void;
}

/** The whole state of the ledger. Everything but the maps and flags under "derived" is in the hash and in snapshots. */
export class LedgerState extends LedgerGlobals {
  readonly readLicense: (text: string) => License;

  readonly pools = new RecordTable<Pool>();
  readonly sessions = new RecordTable<Session>();
  readonly endedSessions = new RecordTable<EndedSession>();
  readonly grants = new RecordTable<Grant>();
  readonly queuedCheckouts = new RecordTable<QueuedCheckout>();
  readonly results = new RecordTable<Result>();
  readonly lingers = new RecordTable<Linger>();
  readonly borrows = new RecordTable<Borrow>();
  readonly meters = new RecordTable<Meter>();
  readonly consumptions = new RecordTable<Consumption>();
  readonly denied = new RecordTable<DeniedCheckout>();
  readonly namedSeats = new RecordTable<NamedSeat>();
  readonly lapsedBorrows = new RecordTable<LapsedBorrow>();
  readonly #tables = {
    [kinds.pool]: this.pools,
    [kinds.session]: this.sessions,
    [kinds.endedSession]: this.endedSessions,
    [kinds.grant]: this.grants,
    [kinds.queued]: this.queuedCheckouts,
    [kinds.result]: this.results,
    [kinds.linger]: this.lingers,
    [kinds.borrow]: this.borrows,
    [kinds.meter]: this.meters,
    [kinds.namedSeat]: this.namedSeats,
    [kinds.consumption]: this.consumptions,
    [kinds.denied]: this.denied,
    [kinds.lapsedBorrow]: this.lapsedBorrows,
  };

  // Derived.
  /** How named and shared seats are indexed by user. It follows {@link LedgerState.policyNames}. */
  seatNames: SeatNames = exactNames;
  readonly features = new Map<string, Feature>();
  /** The queues that have entries, inside or outside. */
  readonly queued = new Set<Queue>();
  readonly limitWaiters = new LimitWaiters();
  readonly limitPlaces = new LimitPlaces();
  readonly limitDraws = new LimitDraws();
  readonly limitShares = new LimitShares();
  /** The entries that are in a queue after a wait for a limit, in the order of their admission. */
  readonly admitted = new SortedList<QueuedCheckout>((a, b) => a.turn - b.turn);
  /** Raised whenever the order of queue entries, or the pools and rules that apply to them, may have changed. */
  queueRevision = 0;
  /** The entries whose seats a leader counts as taken while it looks for further assignments. Never set in a command. */
  supposedServed: ReadonlySet<QueuedCheckout> | undefined;
  /** The licensed pools, in the license's order. */
  licensed: readonly Pool[] = [];
  leases: LeaseBounds = {
    baseLeaseMs: 0,
    baseHoldMs: 0,
    longestLeaseMs: 0,
    longestHoldMs: 0,
    shortestHoldMs: 0,
    extraHoldMs: 0,
  };
  readonly sessionsById = new IdIndex<Session>();
  readonly endedById = new IdIndex<EndedSession>();
  /** The `endedSessions` that never began. */
  readonly deniedSessions = new RecordTable<EndedSession>();
  readonly endingGrants = new RecordTable<Grant>();
  /** Queue entries by deadline, then by serial, so that every server ends them in the same order. */
  readonly deadlines = new IndexedHeap<QueuedCheckout>(this.steps.isDueEarlier);
  /** The expiries of the personal keys of queue entries, the earliest first. */
  readonly keyExpiries = new IndexedHeap<KnownEnd>(this.steps.isDueEarlier);
  readonly shares = new RecordTable<Share>();
  /** Lingering seats, ordered by the time at which they become free. */
  readonly lingerEnds = new IndexedHeap<Linger>(this.steps.isDueEarlier);
  readonly borrowsById = new IdIndex<Borrow>();
  readonly deniedByKey = new Map<string, DeniedCheckout>();
  /** The entries in `deniedByKey` that are for a client's own user, and those for a service's users. */
  readonly deniedCounts = { own: newDeniedCounts(), ofServices: newDeniedCounts() };
  /** Borrows, ordered by the time at which their seats become free. */
  readonly borrowEnds = new IndexedHeap<Borrow>(
    (a, b) => a.freeMs < b.freeMs || (a.freeMs === b.freeMs && a.serial < b.serial),
  );
  /** The meters of all versions, by `meterKey`. */
  readonly metersByKey = new Map<string, readonly Meter[]>();
  /** Meters with a finite period, ordered by its end. */
  readonly meterEnds = new IndexedHeap<Meter>(closesEarlier);
  /** Meters whose period is over, but to which a reset of license time could return. They are not in `meterEnds`. */
  readonly pastMeters = new IndexedHeap<Meter>(closesEarlier);
  readonly lapsedById = new IdIndex<LapsedBorrow>();
  /** Lapsed borrows, in the order in which they are forgotten. */
  readonly lapsedEnds = new IndexedHeap<LapsedBorrow>(
    (a, b) => a.keptUntilRanMs < b.keptUntilRanMs || (a.keptUntilRanMs === b.keptUntilRanMs && a.serial < b.serial),
  );
  readonly consumptionsById = new IdIndex<Consumption>();
  /** The bookings and the queue entries that name them, by the hash of the booking key. */
  readonly bookings = new Map<string, BookingKey>();
  /** Queued checkouts for which a holder or a booking may have seats now. Empty between commands. */
  readonly offers = new Set<Holder | Pick<BookingKey, 'waiting'>>();
  /**
   * Set when the license terms or the time have changed so that any queued checkout might now share seats.
   * `trimBookings` then examines all bookings, and `serveOffers` all queues.
   */
  isRescanDue = false;
  /** License time at which the next pool begins or expires; Infinity if there is no such time. */
  nextPoolChangeMs = Number.POSITIVE_INFINITY;
  /** Set if a pool has expired or was removed, and may still have grants or queue entries to end. */
  isSweepDue = false;
  /** The events of the current command. */
  events: LedgerEvent[] = [];
  /** Number of records read or changed, so that tests can count work instead of measuring time. */
  visits = 0;

  readonly #hash = new MultisetHash();
  readonly #recordHash = new RecordHash();
  readonly #dirty: LedgerRecord[] = [];
  #observers: readonly StateObserver[] = [];
  #licenseDigest = '';
  #policyDigest = '';

  /** `LedgerOptions` describes `readLicense`. */
  constructor(known: LedgerVersionRange = ledgerVersions, readLicense: (text: string) => License = parseLicense) {
    super(known);
    this.readLicense = readLicense;
  }

  /** License time without the provisional steps. Only this time ends what can't be given back. */
  get finalTimeMs(): number {
    return this.timeMs - this.steps.provisionalMs();
  }

  /** Whether a deadline of the record with this serial has passed. */
  isDue(untilMs: number, serial: number): boolean {
    return this.steps.dueMs({ untilMs, serial }) <= this.timeMs;
  }

  nextSerial(): number {
    return ++this.serial;
  }

  /**
   * Takes a record out of the state hash, and lets open snapshots copy it. Must be called before the record's stored
   * fields change or it is deleted. Further calls cost nothing until {@link LedgerState.updateHash}.
   */
  touch(record: LedgerRecord): void {
    if (record.isDirty) return;
    this.visits++;
    record.isDirty = true;
    this.#hash.subtract(this.#hashOf(record));
    this.#dirty.push(record);
    for (const observer of this.#observers) observer.beforeChange(record);
  }

  /** Sets stored fields of a record, also those that are otherwise fixed. The caller has to update the indexes. */
  change<R extends LedgerRecord>(record: R, fields: Partial<R>): void {
    if ((Object.keys(fields) as (keyof R)[]).every((field) => record[field] === fields[field])) return;
    this.touch(record);
    Object.assign(record, fields);
  }

  /** Puts a new record into its table. It must be `isDirty` and `isLive`. */
  add(record: LedgerRecord): void {
    this.visits++;
    this.#dirty.push(record);
    this.table(record.kind).add(record);
  }

  /**
   * Puts a record of a snapshot into its table. It is hashed immediately, since it can't change before the next
   * command.
   */
  restore(record: LedgerRecord): void {
    record.isDirty = false;
    this.#hash.add(this.#hashOf(record));
    this.table(record.kind).add(record);
  }

  /** Restores a record that the current command has deleted. */
  revive(record: LedgerRecord): void {
    record.isLive = true;
    this.table(record.kind).add(record);
  }

  /** Takes a record out of its table. */
  delete(record: LedgerRecord): void {
    this.touch(record);
    record.isLive = false;
    this.table(record.kind).delete(record.serial);
  }

  /** Ends a command and returns its events. */
  settle(): readonly LedgerEvent[] {
    if (this.#dirty.length >= dirtyMax) this.updateHash();
    const events = this.events;
    this.events = [];
    return events;
  }

  /**
   * Adds changed records to the hash again. This is deferred, because commands often change the same records, and many
   * are deleted soon.
   */
  updateHash(): void {
    for (const record of this.#dirty) {
      record.isDirty = false;
      if (record.isLive) this.#hash.add(this.#hashOf(record));
    }
    this.#dirty.length = 0;
  }

  /** Notifies `observer` of each record's next change, even if the record has changed before. */
  observe(observer: StateObserver): void {
    this.updateHash();
    this.#observers = [...this.#observers, observer];
  }

  unobserve(observer: StateObserver): void {
    this.#observers = this.#observers.filter((one) => one !== observer);
  }

  setLicense(
    { license, licenses }: LicenseSet,
    texts: Pick<InstallCommand, 'license' | 'others' | 'licenseHash'>,
  ): void {
    this.license = license;
    this.licenses = licenses;
    this.licenseText = texts.license;
    this.otherTexts = texts.others ?? [];
    this.licenseHash = texts.licenseHash;
    this.#recordHash.begin();
    for (const text of [this.licenseText, ...this.otherTexts]) this.#recordHash.text(text);
    this.#recordHash.end();
    this.#licenseDigest = new MultisetHash().hexWith(this.#recordHash);
  }

  /** The rules by which a policy matches user names. They follow the active ledger version, even after a raise. */
  userNamesOf(document: PolicyDocument): UserNames {
    return new UserNames(document, () => this.version >= nameMatchingVersion);
  }

  /** Which spellings are one user under the active ledger version and policy. */
  get policyNames(): SeatNames {
    return seatNamesUnder(this.version, this.policyDocument);
  }

  /** Indexes a policy, in steps. It changes nothing. */
  *indexPolicy(text: string, json: string): Generator<void, IndexedPolicy> {
    const written = JSON.parse(json) as PolicyDocument;
    const document = policyUnder(this.version, written, text);
    yield;
    const users = yield* membershipsOf(document, 'groups');
    const hosts = yield* membershipsOf(document, 'hostGroups');
    const userGroups = new UserGroups(
      document,
      this.directory.lookup,
      this.userNamesOf(document),
      users,
      this.directory,
    );
    const sets = yield* ruleSetsOf(document);
    const index = document.rules.length === 0 ? undefined : new PolicyIndex(document, userGroups, hosts, sets);
    yield;
    // The state's own hasher may be used between two steps.
    const hash = new RecordHash();
    hash.begin();
    for (const part of [text, json]) yield* hash.textInSteps(part);
    hash.end();
    const digest = new MultisetHash().hexWith(hash);
    return { text, json, document, keyNames: this.userNamesOf(written), userGroups, index, digest };
  }

  /** Stores an indexed policy. The caller has to update grants, queues and pools. */
  adoptPolicy({ text, json, document, keyNames, userGroups, index, digest }: IndexedPolicy): void {
    this.policyText = text;
    this.policyJson = json;
    this.policyDocument = document;
    this.userGroups = userGroups;
    this.personalKeys.compareBy(keyNames);
    this.policy = index;
    this.#policyDigest = digest;
    this.nextPolicy = undefined;
  }

  /** The state's hash (I9), 32 hexadecimal digits; independent of how the state came about. */
  hash(): string {
    this.updateHash();
    const sink = this.#recordHash;
    sink.begin();
    streamGlobals(sink, this);
    sink.text(this.#licenseDigest);
    if (this.policyJson !== '') sink.text(this.#policyDigest);
    if (this.policyParts !== undefined) sink.text(this.policyParts.digest);
    if (this.version >= directoryVersion) this.directory.hashInto(sink);
    if (this.version >= personalKeysVersion) sink.text(this.personalKeys.digest());
    sink.end();
    return this.#hash.hexWith(sink);
  }

  #hashOf(record: LedgerRecord): RecordHash {
    this.#recordHash.begin();
    this.#recordHash.uint(record.kind);
    writeRecord(this.#recordHash, record);
    this.#recordHash.end();
    return this.#recordHash;
  }

  /** The table of a kind of record. */
  table(kind: LedgerRecord['kind']): RecordTable<LedgerRecord> {
    return this.#tables[kind];
  }
}
