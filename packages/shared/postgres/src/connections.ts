import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import type postgres from 'postgres';
import { Fault } from './faults.ts';
import type { Comparison, Guard } from './guard.ts';
import { connectionWaitMs, type Pools } from './pools.ts';
import { Primary } from './primary.ts';
import type { Settings } from './settings.ts';
import { type PendingCall, Watchdog } from './watchdog.ts';

/** A statement fails after this time if no host answers as the primary. */
const silenceMsMax = 10_000;
/** A statement fails after this time in any case, as when a firewall has forgotten its connection. */
const statementMsMax = connectionWaitMs + silenceMsMax;
/** The pause before the next attempt at a server that has no free connection. */
const fullPauseMs = 100;

/** The fault of a change while commits wait for a standby. */
export function standbyMissing(): Fault {
  return new Fault('standbyMissing', 'its commits are waiting for a synchronous standby that is not connected');
}

/** Gives calls their connections to the primary, and sees to it that no call waits forever. */
export class Connections {
  readonly primary: Primary;
  readonly watchdog = new Watchdog((oldest) => this.#onWaiting(oldest));
  #isInDoubt = false;

  constructor(settings: Settings, guard: Guard) {
    this.primary = new Primary(settings, guard);
  }

  /**
   * Runs something that is safe to repeat. It is repeated once if its server turns out to be gone or behind, and until
   * `deadlineMs` on the monotonic clock while the server has no free connection.
   */
  async use<Result>(work: (pools: Pools) => Promise<Result>, deadlineMs: number): Promise<Result> {
    for (;;) {
      try {
        return await this.#useTwice(work);
      } catch (error) {
        const isFull = error instanceof Fault && error.kind === 'full';
        if (!isFull || runtime.monotonic() >= deadlineMs) throw error;
        await sleep(runtime, fullPauseMs);
      }
    }
  }

  /** Takes a connection for one transaction. The caller releases it. */
  async reserve(pools: Pools, { isChange }: Pick<PendingCall, 'isChange'>): Promise<postgres.ReservedSql> {
    // A commit that stalls would keep its backend and its locks even after this process has ended.
    if (isChange && pools.mayBeStalled && (await this.watchdog.watch(pools.isStalled(), { isChange })))
      throw standbyMissing();
    const reserving = pools.changes.reserve();
    return this.watchdog.watch(reserving, { isChange }).catch((fault: unknown) => {
      // A call that was abandoned may still get its connection.
      reserving.then((late) => late.release()).catch(() => {});
      throw fault;
    });
  }

  /** Makes the next call search for the primary. */
  doubtPrimary(): void {
    this.#isInDoubt = true;
  }

  /** Throws unless an answer has come from the chosen server. A pooler or a changed DNS name can lead to another. */
  assertSameRun(pools: Pools, run: string | undefined): void {
    if (run === pools.server.run) return;
    this.primary.drop(pools);
    throw new Fault('unavailable', `a different server responded at ${pools.server.address}`);
  }

  /** Throws if a server lacks changes that this process has seen. Otherwise the guard remembers how far it has come. */
  assertNothingLost(pools: Pools, comparison: Comparison, rows: readonly object[]): void {
    if (comparison.standingOf(rows).lacksChanges) {
      this.primary.drop(pools);
      throw new Fault('behind', `${pools.server.address} is missing changes that lic has already seen`);
    }
    comparison.accept(rows);
  }

  async #useTwice<Result>(work: (pools: Pools) => Promise<Result>): Promise<Result> {
    const pools = await this.#pools();
    try {
      return await work(pools);
    } catch (error) {
      // The search also leaves the note of a loss, which a read can't write.
      if (!(error instanceof Fault) || (error.kind !== 'unavailable' && error.kind !== 'behind')) throw error;
      this.doubtPrimary();
      return work(await this.#pools());
    }
  }

  async #pools(): Promise<Pools> {
    if (!this.#isInDoubt && this.primary.pools !== undefined) return this.primary.pools;
    const pools = await this.primary.find();
    this.#isInDoubt = false;
    return pools;
  }

  #onWaiting(oldest: PendingCall): void {
    const { pools } = this.primary;
    if (oldest.waitedMs >= statementMsMax) {
      this.primary.drop(pools);
      return;
    }
    // A search that finds another primary closes the old connections, which ends their calls.
    this.primary.find().catch(() => {
      if (oldest.waitedMs >= silenceMsMax && this.watchdog.pending.includes(oldest)) this.primary.drop(pools);
    });
    // If the check fails, the server is gone, which the search finds out.
    if (pools !== undefined) this.#abandonStalledChanges(pools).catch(() => {});
  }

  /**
   * Fails the changes that wait behind a missing standby, but keeps their connections. A backend that waits for a
   * standby does not notice a closed connection, so each new connection would add to those that the server still has.
   */
  async #abandonStalledChanges(pools: Pools): Promise<void> {
    const changes = this.watchdog.pending.filter(({ isChange }) => isChange);
    if (changes.length === 0 || !(await pools.isStalled())) return;
    for (const change of changes) change.abandon(standbyMissing());
  }
}
