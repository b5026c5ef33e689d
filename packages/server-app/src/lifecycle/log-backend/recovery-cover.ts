import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import { KeptValue, type KeptValueParts } from './kept-value.ts';
import type { Position } from './position.ts';

export interface RecoveryCoverParts extends KeptValueParts, Pick<ServerContext, 'runtime' | 'calls'> {
  readonly ledger: Pick<ServerContext['ledger'], 'summary'>;
  readonly peers: Pick<ServerContext['peers'], 'peers' | 'instance'>;
}

const coverSchema = z.object({
  instance: z.string().nullable(),
  /** The license time of the recovery, and the time of its leader's clock. */
  recoveredAtMs: z.number(),
  clockMs: z.number(),
  /** Whether a lost record was dated after both. */
  coversFuture: z.boolean(),
});

/** How far the clocks of two servers may differ, and how long a peer may take to answer, ms. */
const skewMsMax = 60_000;
const callMs = 4_000;

/**
 * Decides whether the newest recovery came after a lost record, so that the same loss closes checkouts only once.
 * Usually the recovery's license time shows that. But license time is rolled back with the log, and may still be behind
 * at the recovery, so the servers then also keep the time of the leader's clock.
 */
export class RecoveryCover {
  readonly #parts: RecoveryCoverParts;
  readonly #kept: KeptValue<z.infer<typeof coverSchema>>;

  constructor(parts: RecoveryCoverParts) {
    this.#parts = parts;
    this.#kept = new KeptValue(parts, 'recovery-cover.json', coverSchema);
    parts.calls.handle('log.recovered', (params) => {
      this.#kept.set(coverSchema.parse(params));
      return null;
    });
  }

  read(): Promise<void> {
    return this.#kept.read();
  }

  covers({ recoveredAtMs, atMs }: Position): boolean {
    const { runtime, ledger, peers } = this.#parts;
    const newestMs = ledger.summary().recoveredAtMs ?? 0;
    if (recoveredAtMs < newestMs) return true;
    const cover = this.#kept.value;
    // A further rollback may have taken that recovery out of the log.
    if (atMs === undefined || cover?.instance !== peers.instance || cover.recoveredAtMs > newestMs) return false;
    const nowMs = runtime.now();
    if (atMs > nowMs) return cover.coversFuture;
    // A clock that was wrong at the recovery must not hide later losses.
    return atMs <= cover.clockMs && cover.clockMs <= nowMs + skewMsMax;
  }

  /** This server has committed a recovery, while it knew of these lost records. */
  recovered(lost: readonly Position[]): void {
    const { runtime, ledger, peers, calls } = this.#parts;
    const recoveredAtMs = ledger.summary().recoveredAtMs ?? 0;
    const clockMs = runtime.now();
    const coversFuture = lost.some(({ atMs = 0 }) => atMs > Math.max(recoveredAtMs, clockMs));
    if (!coversFuture && clockMs - recoveredAtMs < skewMsMax) return;
    const cover = { instance: peers.instance, recoveredAtMs, clockMs, coversFuture };
    this.#kept.set(cover);
    // A peer that misses this may recover once more when it leads, which is safe.
    for (const peer of peers.peers()) calls.call(peer, 'log.recovered', cover, callMs).catch(() => {});
  }
}
