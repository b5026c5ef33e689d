import type { Runtime, Timer } from '@lic/interfaces';

/** A connection as a {@link SilenceWatch} sees it. */
export interface Watched {
  /** A counter that changes whenever something is received. */
  readonly heardBytes: number;
  /** Whether the connection is being read. If not, its silence means nothing. */
  readonly isReading: boolean;
  ping(): void;
  /** Called after a silence of `silenceMsMax`, at most `pingAfterMs` later. */
  endSilent(silenceMsMax: number): void;
}

export interface SilenceWatchOptions {
  readonly runtime: Runtime;
  readonly pingAfterMs: number;
  readonly silenceMsMax: number;
}

/**
 * The number of groups, each with one timer. One timer for each connection would take too much memory, and with a
 * single timer all connections would be probed simultaneously.
 */
const groupsMax = 64;
/**
 * The time between two checks, as a fraction of `pingAfterMs`. A silence may begin up to one interval before the first
 * check that counts it, so a probe comes after 76 to 95 % of `pingAfterMs`. The rest is a margin for late timers.
 */
const checkFraction = 0.19;
const checksPerProbe = 4;

/**
 * Probes silent connections and ends half-open ones. It counts checks without traffic instead of time, so that a
 * stall of this process does not count as silence of the other side.
 */
export class SilenceWatch {
  readonly #options: SilenceWatchOptions;
  readonly #groups: Group[] = [];
  #added = 0;

  constructor(options: SilenceWatchOptions) {
    this.#options = options;
  }

  /** Returns a watch with a shorter limit, or this one if its limit is not longer. */
  within(silenceMsMax = Infinity): SilenceWatch {
    if (silenceMsMax >= this.#options.silenceMsMax) return this;
    return new SilenceWatch({
      ...this.#options,
      silenceMsMax,
      pingAfterMs: Math.min(this.#options.pingAfterMs, silenceMsMax / 3),
    });
  }

  /** Watches a connection until the returned timer is cancelled. */
  add(connection: Watched): Timer {
    const index = this.#added++ % groupsMax;
    const group = this.#groups[index] ?? new Group(this.#options, (index + 1) / groupsMax);
    this.#groups[index] = group;
    return group.add(connection);
  }
}

/** Connections that are checked together. */
class Group {
  readonly quietChecksMax: number;
  readonly silenceMsMax: number;
  readonly #options: SilenceWatchOptions;
  readonly #checkEveryMs: number;
  readonly #firstCheckMs: number;
  readonly #members = new Set<Member>();
  #timer: Timer | undefined;

  /** `phase`, a fraction of the time between two checks, spreads groups that begin at the same time. */
  constructor(options: SilenceWatchOptions, phase: number) {
    this.#checkEveryMs = options.pingAfterMs * checkFraction;
    this.quietChecksMax = Math.ceil(Math.max(options.silenceMsMax, 2 * options.pingAfterMs) / this.#checkEveryMs);
    this.silenceMsMax = options.silenceMsMax;
    this.#options = options;
    this.#firstCheckMs = this.#checkEveryMs * phase;
  }

  add(connection: Watched): Member {
    const member = new Member(this, connection);
    this.#members.add(member);
    if (this.#timer === undefined) this.#arm(this.#firstCheckMs);
    return member;
  }

  remove(member: Member): void {
    this.#members.delete(member);
    if (this.#members.size > 0) return;
    this.#timer?.cancel();
    this.#timer = undefined;
  }

  #arm(delayMs: number): void {
    this.#timer = this.#options.runtime.setTimer(delayMs, () => this.#checkAll(), { keepAlive: false });
  }

  #checkAll(): void {
    this.#arm(this.#checkEveryMs);
    for (const member of this.#members) member.check();
  }
}

class Member implements Timer {
  readonly #group: Group;
  readonly #connection: Watched;
  /**
   * The connection's `heardBytes` at the last check. It starts at -1 so that the first check, which may come right
   * after the connection opened, never counts as silence.
   */
  #receivedBytes = -1;
  #quietChecks = 0;
  #checksUntilProbe = checksPerProbe;

  constructor(group: Group, connection: Watched) {
    this.#group = group;
    this.#connection = connection;
  }

  cancel(): void {
    this.#group.remove(this);
  }

  check(): void {
    const { heardBytes, isReading } = this.#connection;
    const isQuiet = heardBytes === this.#receivedBytes;
    this.#receivedBytes = heardBytes;
    this.#quietChecks = isQuiet && isReading ? this.#quietChecks + 1 : 0;
    if (this.#quietChecks >= this.#group.quietChecksMax) {
      this.cancel();
      this.#connection.endSilent(this.#group.silenceMsMax);
      return;
    }
    // While this side does not read, it sends probes to show that it is alive.
    this.#checksUntilProbe = isQuiet || !isReading ? this.#checksUntilProbe - 1 : checksPerProbe;
    if (this.#checksUntilProbe > 0) return;
    this.#checksUntilProbe = checksPerProbe;
    this.#connection.ping();
  }
}
