import { type BorrowStore, type CheckoutOptions, type Client, type Grant, isDenialError } from '@lic/client';
import { errorCode, errorMessage } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { hourMs } from '@lic/runtime/internal/durations';
import type { SeededRandom, VirtualRuntime } from '@lic/testkit';
import { borrowStore } from '../cluster/borrow-store.ts';
import type { HeldSeats } from './held-seats.ts';
import { isWaiting, ledgerOf, type Stage } from './stage.ts';

export interface UsersParts extends Stage {
  readonly seats: HeldSeats;
  /** The names in the newest license that was signed. The servers may not have it. */
  readonly names: () => readonly string[];
  /** The longest pause between two requests of a worker, ms. */
  readonly pauseMsMax: number;
  readonly onGrant?: (host: string, grant: Grant) => void;
}

/** The errors, besides denials, with which a request may fail. */
const expectedCodes = new Set(['NO_QUORUM', 'NO_SERVER', 'WAIT_OVER', 'CLOSED', 'BUSY']);
const workers = ['worker-1', 'worker-2', 'worker-3'];
const borrowMs = 8_000;
/** As many seats as are free in a pool. One at a time would not do, since a client's grants share a suite's seat. */
const allFreeSeats = { count: 4, countMin: 1 };
const holderPauseMs = 500;
const keeperPauseMs = 5_000;

/** The users of a run. Workers and laptops reach every server, and keep asking. Holders belong to a site that is lost. */
export class Users {
  readonly #parts: UsersParts;
  readonly #runtime: VirtualRuntime;
  readonly #clients = new Map<string, Client>();
  /** The borrows whose tokens have the date of servers with wrong clocks, by host. */
  readonly #misdated = new Map<string, BorrowStore>();
  #isWorking = true;

  constructor(parts: UsersParts) {
    this.#parts = parts;
    this.#runtime = parts.cluster.world.runtime('users');
  }

  start(): void {
    const { random } = this.#parts.cluster.world;
    for (const host of workers) void this.#work(host, random.fork(host));
    void this.#travel(random.fork('laptops'));
  }

  /** Closes all clients. */
  async stop(): Promise<void> {
    this.#isWorking = false;
    await Promise.all([...this.#clients.values()].map((client) => client.close()));
  }

  /** A misdated token can be used until its date, so its seat stays taken unless it is returned. */
  async returnMisdated(): Promise<void> {
    const { cluster, reached } = this.#parts;
    for (const [host, store] of this.#misdated) {
      await using client = cluster.client({ host });
      await client.returnBorrow(store);
      reached('a misdated borrow is returned');
    }
  }

  /** Takes the seats of a name as they become free while `isTaking`, and keeps them all. */
  async takeAll(host: string, name: string, isTaking: () => boolean): Promise<void> {
    while (isTaking()) {
      await this.checkout(host, name, allFreeSeats);
      await sleep(this.#runtime, holderPauseMs);
    }
  }

  /** Holds a seat of a name for as long as it can, and asks for another one when that has ended. */
  async keep(host: string, name: string): Promise<void> {
    let grant: Grant | undefined;
    while (this.#isWorking) {
      if (grant === undefined || grant.ended !== undefined) grant = await this.checkout(host, name);
      await sleep(this.#runtime, keeperPauseMs);
    }
  }

  /** Resets all connections of the clients, or of some. */
  resetConnections(isHit: () => boolean): void {
    for (const host of this.#clients.keys()) if (isHit()) this.#parts.cluster.network.resetAll(host);
  }

  /** Undefined if it was denied, or failed. */
  async checkout(host: string, name: string, options: CheckoutOptions = {}): Promise<Grant | undefined> {
    const { cluster, trace, seats, reached } = this.#parts;
    try {
      const grant = await this.#client(host).checkout(name, options);
      const from = grant.takes?.feature ?? grant.version;
      trace.add(host, `granted ${name} × ${grant.count} from ${from}: ${grant.id}`);
      grant.on('lost', () => trace.add(host, `${grant.id} lost`));
      grant.on('ended', ({ code }) => trace.add(host, `${grant.id} ended: ${code}`));
      seats.granted(host, grant);
      this.#parts.onGrant?.(host, grant);
      if (isWaiting(cluster)) reached('a grant while other features wait');
      return grant;
    } catch (error) {
      this.failed(host, name, error);
      return undefined;
    }
  }

  async #work(host: string, random: SeededRandom): Promise<void> {
    const { names, pauseMsMax } = this.#parts;
    while (this.#isWorking) {
      const wait = random.chance(0.3) ? random.between(1, pauseMsMax) : 0;
      const grant = await this.checkout(host, random.pick(names()), { count: random.between(1, 2), wait });
      if (grant !== undefined) {
        await sleep(this.#runtime, random.between(0, 1_000));
        await grant[Symbol.asyncDispose]();
      }
      await sleep(this.#runtime, random.between(0, pauseMsMax));
    }
  }

  /** During a wait, one laptop after the other tries to borrow. Earlier borrows would keep seats from the holders. */
  async #travel(random: SeededRandom): Promise<void> {
    const { cluster, names, pauseMsMax } = this.#parts;
    for (let laptop = 1; this.#isWorking; laptop++) {
      if (isWaiting(cluster)) await this.borrow(`laptop-${laptop}`, random.pick(names()));
      await sleep(this.#runtime, random.between(pauseMsMax, 3 * pauseMsMax));
    }
  }

  /** Borrows a seat, and lets the borrow expire. */
  async borrow(host: string, name: string): Promise<void> {
    const { cluster, trace, seats, reached } = this.#parts;
    const client = this.#client(host);
    const untilMs = cluster.world.nowMs + borrowMs;
    try {
      const store = borrowStore();
      const { clockAheadMs = 0 } = await client.borrow(name, { store, for: borrowMs });
      if (clockAheadMs < -hourMs) this.#misdated.set(host, store);
      trace.add(host, `borrowed ${name}`);
      // Only the ledger names the pool.
      const grants = cluster.leaders().flatMap((leader) => [...ledgerOf(leader).grants()]);
      const borrow = grants.find((grant) => grant.host === host);
      if (borrow !== undefined) seats.borrowed(host, borrow, untilMs);
      if (isWaiting(cluster)) reached('a borrow during the wait');
    } catch (error) {
      this.failed(host, name, error);
    }
    await client.close();
  }

  /** Records a request's error, and fails the run if no client may get it. */
  failed(host: string, name: string, error: unknown): void {
    const { trace, fail, reached } = this.#parts;
    const code = errorCode(error);
    trace.add(host, `${name}: ${code}`);
    if (code === 'NOT_OPEN_YET') reached('a denial with NOT_OPEN_YET');
    if (!isDenialError(error) && !expectedCodes.has(code))
      fail('bug', `${host} got ${code} for ${name}: ${errorMessage(error)}`);
  }

  #client(host: string): Client {
    const client = this.#clients.get(host) ?? this.#parts.cluster.client({ host });
    this.#clients.set(host, client);
    return client;
  }
}
