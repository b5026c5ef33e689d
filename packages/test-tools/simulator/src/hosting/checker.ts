import { checkUsage, type UsageLine } from '@lic/core';
import { readUsageFileName } from '@lic/core/internal';
import { decodeCommand, personalKeysVersion } from '@lic/core/internal/ledger';
import type { SharedStore } from '@lic/hosting';
import { type CustomerChange, runningMs, sharedLimits } from '@lic/hosting/internal';
import type { MemoryDatabase } from '@lic/hosting/internal/testing';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import type { VirtualWorld } from '@lic/testkit';
import { hadNoRoomToResume, resumeMsMax, type SetbackFacts, type SetbackKind } from './full-disk-exception.ts';
import { standingsOf } from './key-model.ts';
import type { Machine } from './machine.ts';
import { type Customer, holdMs, vendorKey } from './office.ts';
import type { User, UserObserver } from './user.ts';

type Rule =
  | 'count'
  | 'seatsKept'
  | 'seatsFreed'
  | 'oneWriter'
  | 'version'
  | 'clock'
  | 'alarm'
  | 'recovery'
  | 'usage'
  | 'keyName'
  | 'keysEnded'
  | 'keysKept';

/** The time after the last older process has stopped, by which all servers must have the new ledger version. */
export const versionRisesMs = runningMs + 60_000;
/** Raising the version is a write, which a hosted server repeats every 20 s. This is its time after a full disk. */
const raiseRepeatedMs = 25_000;

/**
 * What survives a fault. Each level includes those before it.
 * - `count`: no seat is doubled.
 * - `seats`: holders keep their seats, and queuers their places for as long as their clients look for a server.
 * - `service`: a server is found within the clients' default of 10 s (guarantee F4 Finding control).
 */
export type Promised = 'count' | 'seats' | 'service';

export interface Violation {
  readonly rule: Rule;
  readonly atMs: number;
  readonly what: string;
}

/** A loss of commits, in true time. What has not happened yet is at infinity. */
interface Loss {
  /** The commits after this instant are lost. */
  readonly keptUntilMs: number;
  readonly lostAtMs: number;
  noticedAtMs: number;
  /** When the start with `isRestored` began. */
  restoredAtMs: number;
}

/** Checks the promises of hosted seats while a cluster runs. It keeps the first violation of each rule. */
export class Checker implements UserObserver {
  readonly violations: Violation[] = [];
  /** The setbacks that the exception for a full disk has excused. */
  readonly excused: string[] = [];
  /** What must survive the present faults. */
  promised: Promised = 'service';
  /** The highest ledger version that was sent to any log. */
  ledgerVersion = 0;
  readonly #world: VirtualWorld;
  readonly #database: MemoryDatabase;
  readonly #machines: readonly Machine[];
  readonly #losses: Loss[] = [];
  /** Users whose key was in lost commits. They can't resume, and report that only when their lease or wait ends. */
  readonly #withLostKey = new Set<User>();
  /** When each queuer has last reported its place. */
  readonly #placedAtMs = new Map<User, number>();
  readonly #grants: { readonly user: User; readonly atMs: number }[] = [];
  readonly #holders = new Map<Customer, User[]>();
  /** For each customer's label, the latest attempt to reclaim a session after its whole hold. */
  readonly #reclaims = new Map<string, { readonly machine: string; readonly atMs: number }>();
  /** When a process that lacks personal keys has last run. */
  #olderProcessMs = -Infinity;
  #latestFullDisk: SetbackFacts['fullDisk'];

  constructor(world: VirtualWorld, database: MemoryDatabase, machines: readonly Machine[]) {
    this.#world = world;
    this.#database = database;
    this.#machines = machines;
    world.onEvent(() => {
      this.#watchDisk();
      if (machines.some(({ ledgerVersionMax }) => ledgerVersionMax < personalKeysVersion))
        this.#olderProcessMs = world.nowMs;
      if (!this.#mayOlderGrantsOverlap) for (const customer of this.#holders.keys()) this.#checkCount(customer);
    });
  }

  get grants(): number {
    return this.#grants.length;
  }

  report(rule: Rule, what: string): void {
    if (!this.violations.some((known) => known.rule === rule))
      this.violations.push({ rule, atMs: Math.round(this.#world.nowMs), what });
  }

  /**
   * Notes that the database loses commits now. This is the only exception to guarantee I3 Never oversold at clients.
   * Until a process notices the loss, servers may grant or resume seats from a log that lacks their holders. Those seats
   * may exceed the count until one hold after the restored start. No grant after the notice may.
   */
  beginLoss(keptUntilMs: number): Loss {
    const loss = { keptUntilMs, lostAtMs: this.#world.nowMs, noticedAtMs: Infinity, restoredAtMs: Infinity };
    this.#losses.push(loss);
    return loss;
  }

  onGranted(user: User): void {
    const atMs = this.#world.nowMs;
    const { customer } = user;
    this.#grants.push({ user, atMs });
    this.#withLostKey.delete(user);
    const others = this.#holders.get(customer)?.filter(({ runtime }) => runtime.isAlive) ?? [];
    this.#holders.set(customer, [...others, user]);
    this.#checkKeyWasValid(user, user.sinceMs);

    const loss = this.#losses.at(-1);
    if (loss !== undefined && atMs < loss.noticedAtMs) return;
    this.#checkCount(customer);
    if (loss !== undefined && atMs < loss.restoredAtMs)
      this.report('recovery', `${user.name} got a seat after the loss was noticed, and before the restored start`);
  }

  onKeyDenied(user: User, code: string): void {
    const { name, key, customer, sinceMs } = user;
    const standings = standingsOf(key, customer.switches, sinceMs);
    const hasMetLoss = this.#losses.some(({ noticedAtMs }) => sinceMs < noticedAtMs);
    if (hasMetLoss && code === 'ACCESS_REFUSED' && standings.includes('unknown')) this.#withLostKey.add(user);
    if (standings.some((standing) => standing === code || standing === 'unknown')) return;
    const rule = standings.includes('valid') ? 'keysKept' : 'keysEnded';
    this.report(rule, `${name} got ${code} for a key that is ${standings.join(' or ')}`);
  }

  onRemoved(user: User): void {
    if (user.key === 'licenseKey' || user.key.removals.length === 0)
      this.onSetback(user, 'other', 'has lost its seat: removed');
  }

  /** A server has refused a personal key's change because of its ledger version. */
  onVersionTooLow({ label }: Customer): void {
    const hasRoomSinceMs = this.#latestFullDisk?.untilMs ?? -Infinity;
    if (this.#world.nowMs > Math.max(this.#olderProcessMs + versionRisesMs, hasRoomSinceMs + raiseRepeatedMs))
      this.report('version', `${label} can't have personal keys, though all processes support them`);
  }

  onSetback(user: User, kind: SetbackKind, what: string): void {
    if (this.promised === 'count' || this.#withLostKey.has(user)) return;
    const { machine, timedOutAtMs } = user.path;
    const fullDisk = this.#latestFullDisk;
    const reclaim = this.#reclaims.get(user.customer.label);
    const reclaimedElsewhereAtMs = reclaim?.machine === machine ? undefined : reclaim?.atMs;
    if (hadNoRoomToResume({ kind, atMs: this.#world.nowMs, timedOutAtMs, fullDisk, reclaimedElsewhereAtMs }))
      this.excused.push(`${user.name} ${what}`);
    else this.report('seatsKept', `${user.name} ${what}`);
  }

  onGaveUp(user: User): void {
    if (this.promised === 'service') this.report('seatsKept', `${user.name} has found no server, and left the queue`);
  }

  /** The end of a key denies its queuer. A client that has missed the denial asks again, which a full disk refuses. */
  onBusyQueuer(user: User): void {
    const standings = standingsOf(user.key, user.customer.switches, user.sinceMs);
    const mayHaveEnded = standings.some((standing) => standing.startsWith('KEY_'));
    const wasDiskFull = this.#world.nowMs <= (this.#latestFullDisk?.untilMs ?? -Infinity) + resumeMsMax;
    if (!mayHaveEnded || !wasDiskFull) this.onSetback(user, 'other', 'has lost its place in the queue: BUSY');
  }

  /**
   * `lic user require on` denies the queuers with the license key. A client that has missed the denial asks again when
   * it resumes, and joins the end of the queue if the switch is off by then.
   */
  onPlaced(user: User, fall: string | undefined): void {
    const { nowMs } = this.#world;
    const standings = standingsOf(user.key, user.customer.switches, this.#placedAtMs.get(user) ?? nowMs);
    const mayHaveMissedDenial = user.hasReconnected && standings.includes('KEY_REQUIRED');
    this.#placedAtMs.set(user, nowMs);
    if (fall !== undefined && !mayHaveMissedDenial) this.onSetback(user, 'reclaimed', fall);
  }

  /** Returns the store of a machine, whose changes are checked. */
  watch(store: SharedStore, machine: string): SharedStore {
    const write: SharedStore['write'] = async (changes) => {
      for (const change of changes) this.#checkEntries(change, machine);
      const { tables } = this.#database;
      const isDeposed = changes.map(({ label, token }) => tables.tokenOf(label) !== token);
      const results = await store.write(changes);
      const late = changes.find((_change, at) => isDeposed[at] && results[at]);
      // Older tables may have the token again.
      if (late !== undefined && tables === this.#database.tables)
        this.report('oneWriter', `a deposed process has made the change ${late.operation.kind} of ${late.label}`);
      return results;
    };
    return { ...store, write };
  }

  /** The users who have a seat according to the customer's usage record. It also checks the record's chain. */
  async recordedHolders(customer: Customer): Promise<string[]> {
    const holders = new Set<string>();
    for (const record of await this.#recordsOf(customer)) {
      if (record.kind === 'granted') holders.add(record.host);
      if (record.kind === 'ended') holders.delete(record.host);
    }
    return [...holders];
  }

  /** Checks that the usage record has each grant that a user has received, unless the database has lost it. */
  async checkUsageRecord(customer: Customer): Promise<void> {
    const records = (await this.#recordsOf(customer)).filter((record) => record.kind === 'granted');
    for (const { user, atMs } of this.#grants) {
      if (user.customer !== customer) continue;
      const mayBeLost = this.#losses.some((loss) => atMs >= loss.keptUntilMs && atMs < loss.noticedAtMs);
      const record = records.find(({ host }) => host === user.name);
      if (record !== undefined) this.#checkRecordedGrant(user, record);
      else if (!mayBeLost) this.report('usage', `the record lacks the grant of ${user.name}`);
    }
  }

  #checkRecordedGrant(user: User, record: { readonly user: string; readonly at: string }): void {
    const name = user.key === 'licenseKey' ? user.name : user.key.name;
    if (record.user !== name) this.report('keyName', `the grant of ${name} is recorded for ${record.user}`);
    // Only the record shows when a queued checkout was granted, since a fault may delay the answer.
    this.#checkKeyWasValid(user, Date.parse(record.at) - virtualEpochMs);
  }

  #checkKeyWasValid({ name, key, customer }: User, sinceMs: number): void {
    const standings = standingsOf(key, customer.switches, sinceMs);
    if (!standings.includes('valid'))
      this.report('keysEnded', `${name} got a seat instead of ${standings.join(' or ')}`);
  }

  async #recordsOf({ label }: Customer): Promise<UsageLine[]> {
    const files = [...this.#database.tables.filesOf(label)]
      .filter(([name]) => readUsageFileName(name) !== undefined)
      .sort(([one], [other]) => one.localeCompare(other))
      .map(([source, bytes]) => ({ source, line: 1, texts: Buffer.from(bytes).toString().split('\n').slice(0, -1) }));
    if (files.length === 0) return [];
    const records: UsageLine[] = [];
    const visit = (record: UsageLine | undefined): void => void (record && records.push(record));
    const { broken } = await checkUsage(files, { vendorKey, visit });
    if (broken !== null) this.report('usage', `${label}: ${broken.message}`);
    if (records[0] !== undefined && records[0].n !== 1) this.report('usage', `${label}: the first records are missing`);
    return records;
  }

  get #mayOlderGrantsOverlap(): boolean {
    const loss = this.#losses.at(-1);
    return loss !== undefined && this.#world.nowMs < loss.restoredAtMs + holdMs;
  }

  #watchDisk(): void {
    const { nowMs } = this.#world;
    const latest = this.#latestFullDisk;
    const wasFull = latest?.untilMs === Infinity;
    const isFull = this.#database.noRoomChance > 0;
    if (isFull && !wasFull) this.#latestFullDisk = { fromMs: nowMs, untilMs: Infinity };
    if (wasFull && !isFull) this.#latestFullDisk = { ...latest, untilMs: nowMs };
  }

  #checkCount(customer: Customer): void {
    const holders = this.#holders.get(customer)?.filter((user) => user.holds) ?? [];
    if (holders.length > customer.seats)
      this.report('count', `${holders.map(({ name }) => name).join(', ')} hold ${customer.seats} seats`);
  }

  #checkEntries({ label, operation }: CustomerChange, machine: string): void {
    if (operation.kind !== 'append') return;
    for (const { data } of operation.entries) {
      const command = decodeCommand(data);
      if (command.kind === 'open' || command.kind === 'raiseVersion') this.#checkVersion(label, command.ledgerVersion);
      if (command.kind === 'reclaim' && command.silentMs >= holdMs)
        this.#reclaims.set(label, { machine, atMs: this.#world.nowMs });
      const aheadMs = command.at - this.#database.now();
      // A server that wakes passes missed deadlines at their own times, so only a request shows a clock that is behind.
      const errorMs = command.kind === 'checkout' ? Math.abs(aheadMs) : aheadMs;
      if (errorMs > sharedLimits.clockDifferenceMsMax)
        this.report('clock', `the entry ${command.kind} of ${label} is ${aheadMs} ms ahead of the database`);
    }
  }

  #checkVersion(label: string, version: number): void {
    this.ledgerVersion = Math.max(this.ledgerVersion, version);
    const older = this.#machines.find(({ isRunning, ledgerVersionMax }) => isRunning && ledgerVersionMax < version);
    if (older !== undefined)
      this.report('version', `${label} got the ledger version ${version}, which ${older.name} lacks`);
  }
}
