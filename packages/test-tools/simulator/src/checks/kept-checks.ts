import type { Leadership } from './leadership.ts';
import type { Fail } from './violation.ts';

export interface KeptChecksParts {
  readonly nowMs: () => number;
  readonly fail: Fail;
  /** Since when these hosts have reached a running quorum, with no fault anywhere. Undefined if they don't. */
  readonly calmSinceMs: (hosts: readonly string[]) => number | undefined;
  /** The latest election win. */
  readonly leadership: () => Leadership | undefined;
  /**
   * Whether only disturbances change the leader: no operator drains a server, there is no failback, and no server's
   * clock is set wrong (guarantee T3 Clock alarm).
   */
  readonly isSteady: boolean;
  /** How long a failover takes at most, until all clients have resumed, ms. */
  readonly backMsMax: number;
}

/**
 * Under any load, no client is told that its seat is lost or reclaimed while it reaches a quorum of running servers,
 * and the leader does not change.
 */
export class KeptChecks {
  readonly #parts: KeptChecksParts;
  #leadership: Leadership | undefined;

  constructor(parts: KeptChecksParts) {
    this.#parts = parts;
  }

  /** A client was told that the lease of its grant has run out. */
  lost(client: string, grant: string): void {
    this.#checkCall([client], `${client} was told that ${grant} is lost`);
  }

  /** A client was told that its grant was reclaimed because of its silence. */
  reclaimed(client: string, grant: string): void {
    this.#checkCall([client], `${client} was told that ${grant} was reclaimed`);
  }

  /** Called after every event. */
  check(): void {
    const before = this.#leadership;
    this.#leadership = this.#parts.leadership();
    if (before === undefined || before === this.#leadership || !this.#parts.isSteady) return;
    this.#checkCall([before.server], `${before.server} lost leadership`);
  }

  #checkCall(hosts: readonly string[], what: string): void {
    const { nowMs, fail, calmSinceMs, backMsMax } = this.#parts;
    const calmMs = Math.round(nowMs() - (calmSinceMs(hosts) ?? Infinity));
    if (calmMs > backMsMax)
      fail('kept', `${what}, although a quorum is up and nothing has gone wrong for ${calmMs} ms`);
  }
}
