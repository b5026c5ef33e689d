import postgres from 'postgres';
import type { Server } from './host-probe.ts';
import { connectionOptions } from './statements.ts';

/**
 * A commit that has waited this long for a synchronous stand-by counts as stalled. A stand-by retries its connection
 * every 5 s by default, so a restart of either server takes less.
 */
export const stallMs = 10_000;

/** An idle connection is closed after this time, so that a process that waits for a free one gets it. */
const idleSeconds = 5;

/** A role sees the waits of its own sessions, whichever process has opened them. */
const selectStalled = `select from pg_stat_activity
  where wait_event = 'SyncRep' and query_start < clock_timestamp() - interval '${stallMs} ms' limit 1`;

/** The limits of {@link Pools}. */
export interface PoolLimits {
  /** The most connections to a server. One of them is left for probes. */
  readonly connectionsMax: number;
  /** How long a call waits for one of this process's connections. */
  readonly waitMs: number;
}

/** The connections to one run of one server. */
export class Pools {
  readonly server: Server;
  /** Reads have their own connections, so that they don't wait behind changes that wait for a signer or a stand-by. */
  readonly reads: postgres.Sql;
  readonly changes: postgres.Sql;
  /** How often somebody has cancelled a commit's wait for the stand-by. The server reports such a commit as a success. */
  cancelledWaits = 0;
  /** Until the first check, an earlier process may have left stalled commits behind. */
  #mayBeStalled = true;
  #check: Promise<boolean> | undefined;

  constructor(server: Server, { connectionsMax, waitMs }: PoolLimits) {
    const options = {
      ...server.host,
      ...connectionOptions,
      // A named statement belongs to one session, and a pooler may give the next transaction another.
      prepare: !server.isPooled,
      min: 1,
      idle_timeout: idleSeconds,
      queue_timeout: waitMs / 1000,
    };
    const onnotice = ({ routine }: postgres.Notice): void => {
      if (routine === 'SyncRepWaitForLSN') this.cancelledWaits++;
    };
    const readsMax = Math.ceil((connectionsMax - 1) / 5);
    this.server = server;
    this.reads = postgres({ ...options, max: readsMax });
    this.changes = postgres({ ...options, max: connectionsMax - 1 - readsMax, onnotice });
  }

  /** Whether a change should ask {@link isStalled} before it begins. */
  get mayBeStalled(): boolean {
    return this.#mayBeStalled;
  }

  /** Asks the server whether commits wait for a stand-by that is missing. Concurrent calls share one statement. */
  isStalled(): Promise<boolean> {
    this.#check ??= this.reads
      .unsafe(selectStalled)
      .then((rows) => {
        this.#mayBeStalled = rows.length > 0;
        return this.#mayBeStalled;
      })
      .finally(() => {
        this.#check = undefined;
      });
    return this.#check;
  }

  /** Closes all connections, which fails their statements. It cancels none, since that would end a wait for a stand-by. */
  async close(timeoutSeconds: number): Promise<void> {
    await Promise.all([this.reads.end({ timeout: timeoutSeconds }), this.changes.end({ timeout: timeoutSeconds })]);
  }
}
