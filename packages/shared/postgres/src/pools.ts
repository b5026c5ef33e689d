import { runtime } from '@lic/runtime';
import postgres from 'postgres';
import type { Server } from './host-probe.ts';
import { connectionOptions } from './statements.ts';

/**
 * A commit that has waited this long for a synchronous standby counts as stalled. A standby retries its connection
 * every 5 s by default, so a restart of either server takes less.
 */
const stallMs = 10_000;

/** An idle connection is closed after this time, so that a process that waits for a free one gets it. */
const idleSeconds = 5;

/** How long a call waits for a connection, of this process or of the server. */
export const connectionWaitMs = 60_000;

/**
 * A role sees the waits of its own sessions, whichever process has opened them. It is blind to them after `SET ROLE`, or
 * if `track_activities` is off.
 */
const selectStalled = `select
  exists (select from pg_stat_activity
    where wait_event = 'SyncRep' and query_start < clock_timestamp() - interval '${stallMs} ms') as "isSeen",
  exists (select from pg_stat_activity where pid = pg_backend_pid() and query_start is null) as "isBlind"`;

/** The connections to one run of one server. */
export class Pools {
  readonly server: Server;
  /** Reads have their own connections, so that they don't wait behind changes that wait for a signer or a standby. */
  readonly reads: postgres.Sql;
  readonly changes: postgres.Sql;
  /**
   * How often somebody has cancelled a commit's wait for the standby. The server reports such a commit as a success.
   */
  cancelledWaits = 0;
  /** Until the first check, an earlier process may have left stalled commits behind. */
  #mayBeStalled = true;
  #check: Promise<boolean> | undefined;
  /** This process's commits that the server has not answered, oldest first. */
  readonly #commits = new Set<{ readonly sentAtMs: number }>();

  /** Opens no connection yet. One of `connectionsMax` is left for probes. */
  constructor(server: Server, connectionsMax: number) {
    const options = {
      ...server.host,
      ...connectionOptions,
      // A named statement belongs to one session, and a pooler may give the next transaction another.
      prepare: !server.isPooled,
      min: 1,
      idle_timeout: idleSeconds,
      queue_timeout: connectionWaitMs / 1000,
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

  /** Asks the server whether commits wait for a standby that is missing. Concurrent calls share one statement. */
  isStalled(): Promise<boolean> {
    this.#check ??= this.reads
      .unsafe<{ isSeen: boolean; isBlind: boolean }[]>(selectStalled)
      .then(([row]) => {
        const [oldest] = this.#commits;
        const isOverdue = oldest !== undefined && runtime.monotonic() - oldest.sentAtMs > stallMs;
        this.#mayBeStalled = row?.isBlind === true ? isOverdue : row?.isSeen === true;
        return this.#mayBeStalled;
      })
      .finally(() => {
        this.#check = undefined;
      });
    return this.#check;
  }

  /** Notes a commit until the server answers it, even if its caller has given up. */
  async trackCommit<Result>(commit: PromiseLike<Result>): Promise<Result> {
    const entry = { sentAtMs: runtime.monotonic() };
    this.#commits.add(entry);
    try {
      return await commit;
    } finally {
      this.#commits.delete(entry);
    }
  }

  /**
   * Closes all connections, which fails their statements. It cancels none, since that would end a wait for a standby.
   */
  async close(timeoutSeconds: number): Promise<void> {
    await Promise.all([this.reads.end({ timeout: timeoutSeconds }), this.changes.end({ timeout: timeoutSeconds })]);
  }
}
