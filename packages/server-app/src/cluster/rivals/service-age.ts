import * as z from 'zod';
import type { ServerContext } from '../replica/context.ts';
import { factsTimeoutMs } from '../replica/server-facts.ts';

export type ServiceAgeParts = Pick<ServerContext, 'runtime' | 'timing' | 'status' | 'ledger' | 'peers' | 'calls'>;

/**
 * An instance that has no leader for longer than this many rounds is interrupted. An election is not an interruption.
 */
const interruptionRounds = 100;
const ageSchema = z.int().min(0);

/**
 * Measures how long this server's instance has served without interruption. Time in which it yields to a rival is an
 * interruption.
 */
export class ServiceAge {
  readonly #parts: ServiceAgeParts;
  /** Monotonic ms; null while the instance yields, and before it has a leader. */
  #sinceMs: number | null = null;
  /** Since when no leader is known, monotonic ms. */
  #leaderlessMs: number | null = null;

  constructor(parts: ServiceAgeParts) {
    this.#parts = parts;
    parts.status.onChange(() => this.#follow());
    parts.calls.handle('rivals.servedMs', () => this.#ownMs());
  }

  /** The longest time that any server of the instance has seen, since this one may have been restarted. */
  async servedMs(): Promise<number> {
    const { peers, calls, runtime } = this.#parts;
    const ask = async (peer: string): Promise<void> => {
      const theirMs = ageSchema.parse(
        await calls.call(peer, 'rivals.servedMs', null, factsTimeoutMs(this.#parts.timing)),
      );
      if (this.#sinceMs !== null) this.#sinceMs = Math.min(this.#sinceMs, runtime.monotonic() - theirMs);
    };
    await Promise.allSettled(peers.peers().map(ask));
    return this.#ownMs();
  }

  #ownMs(): number {
    this.#follow();
    return this.#sinceMs === null ? 0 : Math.floor(this.#parts.runtime.monotonic() - this.#sinceMs);
  }

  #follow(): void {
    const { runtime, timing, status, ledger } = this.#parts;
    const nowMs = runtime.monotonic();
    const { state } = status.view();
    const hasLeader = state === 'in-control' || state === 'standby';
    if (nowMs - (this.#leaderlessMs ?? nowMs) > interruptionRounds * timing.roundMs) this.#sinceMs = null;
    this.#leaderlessMs = hasLeader ? null : (this.#leaderlessMs ?? nowMs);
    if (ledger.summary().isYielding) this.#sinceMs = null;
    else if (hasLeader) this.#sinceMs ??= nowMs;
  }
}
