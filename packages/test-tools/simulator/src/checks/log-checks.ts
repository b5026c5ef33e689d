import type { GrantView, Ledger, LedgerCommand, LedgerEvent, LedgerResult } from '@lic/core';
import { decodeCommand } from '@lic/core/internal/ledger';
import { earlyEnds } from './early-ends.ts';
import type { Leadership } from './leadership.ts';
import { LicenseTimeChecks } from './license-time-checks.ts';
import { QueueChecks, queuesBefore } from './queue-checks.ts';
import { seatPools } from './seat-pools.ts';
import { StepChecks } from './step-checks.ts';
import type { Fail } from './violation.ts';

/** The outcome of an entry at the first server that applied it. All others must have the same outcome. */
interface AppliedEntry {
  readonly command: Uint8Array;
  readonly hash: string;
  /** Its reply and events. */
  readonly result: string;
  readonly licenseTimeMs: number;
  readonly by: string;
}

/** A log entry, as seen by the first server that applied it. */
export interface FirstApplied {
  readonly index: number;
  readonly command: LedgerCommand;
  readonly result: LedgerResult;
  readonly by: string;
  /** The ledger after the entry. */
  readonly ledger: Ledger;
}

export interface LogChecksParts {
  readonly fail: Fail;
  /** A grant exists only once this many servers have it on disk (guarantee I4 Nothing lost). */
  readonly quorum: number;
  /** Whether the client of this grant believes that it holds it, now. */
  readonly isHeld: (grant: string) => boolean;
  /** A grant has ended before its lease has run out. */
  readonly released: (grant: string) => void;
  /** The number of disks that have synced exactly this entry. */
  readonly copiesOf: (index: number, command: Uint8Array) => number;
  /** Called once for each entry of the log, when the first server applies it. */
  readonly onEntry: (entry: FirstApplied) => void;
  readonly nowMs: () => number;
  /** The latest election win; undefined before the first. */
  readonly leadership: () => Leadership | undefined;
}

/**
 * Compares what all servers apply, entry by entry: one log (I4), one state (I9), never oversold (I2), license time
 * never runs back and never leaps (I7), nothing ends while its client holds it (I3, from the servers' side), and a
 * queue serves connected clients, its head first.
 */
export class LogChecks {
  readonly #parts: LogChecksParts;
  readonly #entries = new Map<number, AppliedEntry>();
  /** Current grants, by the events of the log. */
  readonly #grants = new Map<string, GrantView>();
  readonly #everGranted = new Set<string>();
  readonly #time: LicenseTimeChecks;
  readonly #steps: StepChecks;
  readonly #queues: QueueChecks;
  /** Keys of the servers that the newest license names. */
  #servers: ReadonlySet<string> = new Set();
  /** Keyed by pool: seats taken at the newest entry. A license that has fewer evicts nobody (I2). */
  readonly #taken = new Map<string, number>();
  /** By feature, at the newest entry: its licensed seats, or more if these were in use when the license shrank. */
  #seats: ReadonlyMap<string, number> = new Map();
  #newestIndex = 0;

  constructor(parts: LogChecksParts) {
    this.#parts = parts;
    this.#time = new LicenseTimeChecks(parts.fail, parts.nowMs);
    this.#steps = new StepChecks(parts.fail);
    this.#queues = new QueueChecks(parts.fail, parts.nowMs, parts.leadership);
  }

  /** The newest entry that any server has applied. */
  get newestIndex(): number {
    return this.#newestIndex;
  }

  get grantsEver(): number {
    return this.#everGranted.size;
  }

  /** Seats of a feature that may be held at the newest entry. */
  seatsOf(feature: string): number {
    return this.#seats.get(feature) ?? 0;
  }

  /** Borrowed seats at the newest entry. */
  borrowed(): readonly GrantView[] {
    return [...this.#grants.values()].filter(({ state }) => state === 'borrowed');
  }

  /** License time at the newest entry; 0 before the first. */
  get licenseTimeMs(): number {
    return this.#time.newestMs;
  }

  /** The grants that sessions have at the newest entry. */
  standing(): readonly GrantView[] {
    return [...this.#grants.values()].filter(({ state }) => state !== 'lingering' && state !== 'borrowed');
  }

  /** Undefined if it does not exist at the newest entry. */
  grant(id: string): GrantView | undefined {
    return this.#grants.get(id);
  }

  /** Records that a client was told of this grant. */
  answered(grant: string, client: string): void {
    if (!this.#everGranted.has(grant))
      this.#parts.fail('I4', `${client} was told of grant ${grant}, which no server has in its log`);
  }

  /** An operator has accepted a leap of license time. The command for it may not be in the log yet. */
  leapAccepted(): void {
    this.#time.acceptLeap();
  }

  /** Wraps the application of one command. */
  apply(server: string, ledger: Ledger, index: number, command: Uint8Array, apply: () => LedgerResult): LedgerResult {
    const licenseTimeMs = ledger.summary().licenseTimeMs;
    const isFirst = !this.#entries.has(index);
    const before = isFirst ? queuesBefore(ledger, decodeCommand(command)) : undefined;
    const result = apply();
    const now = ledger.summary().licenseTimeMs;
    if (now < licenseTimeMs && decodeCommand(command).kind !== 'resetTime')
      this.#parts.fail('I7', `license time ran back at ${server} with entry ${index}`);
    const entry = {
      command,
      hash: ledger.hash(),
      result: JSON.stringify(result),
      licenseTimeMs: now,
      by: server,
    };
    this.#compare(index, entry);
    if (before === undefined) return result;
    if (before.command.kind === 'acceptTime') this.#time.acceptLeap();
    this.#time.check(now, index, before.command);
    this.#steps.check(before.command, result, now, index);
    this.#queues.noteEpoch(before, ledger, index);
    for (const event of result.events)
      if (event.kind === 'movedIn' || (event.kind === 'borrowed' && before.command.kind === 'resetTime'))
        this.#allowAboveCount(event.grant);
    this.#checkPools(server, ledger, index);
    this.#newestIndex = Math.max(this.#newestIndex, index);
    this.#seats = seatsByFeature(ledger);
    this.#entries.set(index, { ...entry, command: command.slice() });
    const copies = this.#parts.copiesOf(index, command);
    if (copies < this.#parts.quorum)
      this.#parts.fail('I4', `entry ${index} was applied at ${server} with ${copies} copies on disks`);
    for (const event of result.events) this.#note(event, index);
    if (result.events.some(({ kind }) => kind === 'licenseInstalled')) this.#checkServers(ledger, index);
    this.#checkGrants(ledger, index);
    this.#queues.check(before, result, { index, ledger });
    this.#parts.onEntry({ index, command: before.command, result, by: server, ledger });
    return result;
  }

  #compare(index: number, { command, hash, result, licenseTimeMs, by }: AppliedEntry): void {
    const known = this.#entries.get(index);
    const { fail } = this.#parts;
    if (known === undefined) {
      // The server that applied the newest entry has passed this index without a command for the ledger.
      if (index < this.#newestIndex) fail('I4', `${by} applied a command as entry ${index}, which others skipped`);
      return;
    }
    if (Buffer.compare(known.command, command) !== 0)
      fail('I4', `${by} applied another command as entry ${index} than ${known.by} did`);
    else if (known.hash !== hash) fail('I9', `${by} has another state at entry ${index} than ${known.by} had`);
    else if (known.result !== result)
      fail('I9', `${by} made ${result} of entry ${index}, ${known.by} had made ${known.result}`);
    else if (known.licenseTimeMs !== licenseTimeMs)
      fail(
        'I7',
        `license time is ${licenseTimeMs} at ${by} with entry ${index}, ${known.licenseTimeMs} at ${known.by}`,
      );
  }

  /** Two identities that are exchanged simultaneously could be a quorum of their own (I1). */
  #checkServers(ledger: Ledger, index: number): void {
    const keys = new Set(ledger.license()?.servers.map(({ key }) => key));
    const gone = [...this.#servers].filter((key) => !keys.has(key)).length;
    this.#servers = keys;
    if (gone > 1) this.#parts.fail('I1', `the license of entry ${index} exchanges ${gone} servers at once`);
  }

  /** Seats that a reload moves to another version, and borrows that count again after a reset, may exceed the count. */
  #allowAboveCount(grant: GrantView): void {
    const { feature, version, count } = grant.takes ?? grant;
    this.#taken.set(`${feature} ${version}`, (this.#taken.get(`${feature} ${version}`) ?? 0) + count);
  }

  #checkPools(server: string, ledger: Ledger, index: number): void {
    for (const { feature, version, count, overdraft = 0, inUse } of seatPools(ledger)) {
      const pool = `${feature} ${version}`;
      if (count !== 'uncounted' && inUse > count + overdraft && inUse > (this.#taken.get(pool) ?? 0))
        this.#parts.fail(
          'I2',
          `${inUse} of ${count + overdraft} seats of ${feature} are taken at ${server}, entry ${index}`,
        );
      this.#taken.set(pool, inUse);
    }
  }

  /** The ledger must have exactly the grants that its events have reported. */
  #checkGrants(ledger: Ledger, index: number): void {
    let grants = 0;
    for (const { id } of ledger.grants()) {
      grants++;
      if (!this.#grants.has(id))
        this.#parts.fail('I4', `grant ${id} is in the ledger at entry ${index}, but was never granted or has ended`);
    }
    if (grants !== this.#grants.size)
      this.#parts.fail('I4', `${this.#grants.size} grants should exist at entry ${index}, the ledger has ${grants}`);
  }

  #note(event: LedgerEvent, index: number): void {
    if (event.kind === 'granted') {
      const { id } = event.grant;
      if (this.#everGranted.has(id)) this.#parts.fail('I5', `grant ${id} was given a second time with entry ${index}`);
      this.#everGranted.add(id);
      this.#grants.set(id, event.grant);
    } else if (event.kind === 'ended') {
      const { id, feature, state, expiresAtMs = Infinity } = event.grant;
      if (!this.#grants.delete(id))
        this.#parts.fail('I4', `grant ${id} ended with entry ${index}, although it did not exist`);
      // A grant that is ending keeps its reason when its period is over.
      const hasExpired = state === 'ending' && expiresAtMs <= this.licenseTimeMs;
      if (earlyEnds.has(event.reason) || hasExpired) this.#parts.released(id);
      if (this.#parts.isHeld(id))
        this.#parts.fail(
          'I3',
          `grant ${id} of ${feature} ended (${event.reason}) with entry ${index} while its client holds it`,
        );
    } else if (event.kind === 'borrowed') {
      this.#grants.set(event.grant.id, event.grant);
    } else if (event.kind === 'borrowEnded') {
      const { id, feature } = event.grant;
      if (!this.#grants.delete(id))
        this.#parts.fail('I4', `borrow ${id} ended with entry ${index}, although it did not exist`);
      if (this.#parts.isHeld(id))
        this.#parts.fail(
          'I3',
          `borrow ${id} of ${feature} ended (${event.reason}) with entry ${index} while its client holds it`,
        );
    } else if (event.kind === 'lingering' || event.kind === 'movedIn') {
      this.#grants.set(event.grant.id, event.grant);
    } else if (event.kind === 'lingered' && !this.#grants.delete(event.grant.id)) {
      this.#parts.fail(
        'I4',
        `seats of ${event.grant.id} stopped lingering with entry ${index}, although they were not lingering`,
      );
    }
  }
}

function seatsByFeature(ledger: Ledger): ReadonlyMap<string, number> {
  const seats = new Map<string, number>();
  for (const { feature, count, overdraft = 0, inUse } of seatPools(ledger)) {
    const most = count === 'uncounted' ? Infinity : Math.max(count + overdraft, inUse);
    seats.set(feature, (seats.get(feature) ?? 0) + most);
  }
  return seats;
}
