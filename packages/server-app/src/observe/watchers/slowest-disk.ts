import type { PeerId } from '@lic/interfaces';
import { heartbeatMsOf } from '@lic/interfaces/internal';
import { PeriodicTask } from '@lic/runtime/internal/async';
import * as z from 'zod';
import type { ServerContext } from '../../cluster/replica/context.ts';
import type { DiskWatch } from './disk-watch.ts';

/** A server with a slow disk tells the others so at this interval, ms. */
const everyMs = 2_000;
/** How long a peer's report counts, ms. A server with a fast disk sends none. */
const validMs = 5 * everyMs;

const reportSchema = z.object({ writeMs: z.number().min(0) });

type SlowestDiskParts = Pick<ServerContext, 'runtime' | 'timing' | 'peers' | 'calls'>;

/**
 * Knows how long the triad's slowest disk takes for a write. After the loss of a server, each commit waits for that
 * disk. Clients must then be told to wait too, or each repeat of a resume would supersede the one that is being stored.
 */
export class SlowestDisk extends PeriodicTask {
  readonly #parts: SlowestDiskParts;
  readonly #disk: Pick<DiskWatch, 'meanWriteMs'>;
  readonly #reports = new Map<PeerId, { readonly writeMs: number; readonly atMs: number }>();

  constructor(parts: SlowestDiskParts, disk: Pick<DiskWatch, 'meanWriteMs'>) {
    super(parts.runtime, everyMs);
    this.#parts = parts;
    this.#disk = disk;
    parts.calls.handle('disk.slow', (params, from) => {
      this.#note(from, reportSchema.parse(params).writeMs);
      return null;
    });
  }

  /** The mean duration of its writes, ms; 0 if all disks write within a heartbeat interval. */
  get writeMs(): number {
    const sinceMs = this.#parts.runtime.monotonic() - validMs;
    const valid = [...this.#reports.values()].filter(({ atMs }) => atMs > sinceMs);
    return Math.max(0, ...valid.map(({ writeMs }) => writeMs));
  }

  protected run(): number {
    const { timing, peers, calls } = this.#parts;
    const writeMs = this.#disk.meanWriteMs;
    if (writeMs === undefined || writeMs <= heartbeatMsOf(timing)) return everyMs;
    this.#note(peers.self, writeMs);
    // A peer that misses this report gets the next one.
    for (const peer of peers.peers()) void calls.call(peer, 'disk.slow', { writeMs }, everyMs).catch(() => {});
    return everyMs;
  }

  #note(server: PeerId, writeMs: number): void {
    this.#reports.set(server, { writeMs, atMs: this.#parts.runtime.monotonic() });
  }
}
