import { errorMessage, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { SerialQueue } from '@lic/runtime/internal/async';
import { dayMs } from '@lic/runtime/internal/durations';
import { oldUsageFiles, type TimeGap } from '@lic/server-app/internal';
import type { DeleteOldUsage } from '../customer/customer-server-contract.ts';
import { lengthOf } from '../customer/time-gaps.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';

interface UsageRetentionParts {
  /** Its `now` is license time, by which the files are named. */
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly counts: Pick<HostingCounts, 'failures'>;
  readonly storage: Pick<HostingStorage, 'labels' | 'pruneUsage'>;
  readonly keepDays: number;
  /** The process's downtimes and steps, of which the files of a sleeping customer know nothing. */
  readonly timeGaps: () => readonly TimeGap[];
}

/** License time without what a wrong clock may have added lately: all steps, and the longest downtime. */
function cautiousTimeMs({ runtime, keepDays, timeGaps }: UsageRetentionParts): number {
  const nowMs = runtime.now();
  let stepsMs = 0;
  let downtimeMs = 0;
  for (const gap of timeGaps().toReversed()) {
    if (gap.toMs < nowMs - stepsMs - downtimeMs - (keepDays + 1) * dayMs) break;
    if (gap.step === undefined) downtimeMs = Math.max(downtimeMs, lengthOf(gap));
    else stepsMs += lengthOf(gap);
  }
  return nowMs - stepsMs - downtimeMs;
}

/**
 * Deletes the old usage files of all customers, one customer at a time. It wakes no server and takes no customer. A
 * running server has listed its files, so it deletes them itself, when the retention of its own process asks.
 */
export class UsageRetention {
  readonly #parts: UsageRetentionParts;
  readonly #servers = new Map<string, DeleteOldUsage>();
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(parts: UsageRetentionParts) {
    this.#parts = parts;
    this.#sweepAfter(0);
  }

  /** Registers a running server, until the returned function is called. That waits for a deletion in flight. */
  register(label: string, deleteOld: DeleteOldUsage): () => Promise<void> {
    const deletions = new SerialQueue();
    const deleteInTurn: DeleteOldUsage = (nowMs, keepDays) => deletions.run(() => deleteOld(nowMs, keepDays));
    this.#servers.set(label, deleteInTurn);
    return () => {
      if (this.#servers.get(label) === deleteInTurn) this.#servers.delete(label);
      return deletions.run(async () => {});
    };
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #sweepAfter(delayMs: number): void {
    if (this.#isStopped) return;
    this.#timer = this.#parts.runtime.setTimer(delayMs, () => void this.#sweep(), { keepAlive: false });
  }

  async #sweep(): Promise<void> {
    const { storage, logger, counts, keepDays } = this.#parts;
    let files = 0;
    try {
      for await (const label of storage.labels()) {
        if (this.#isStopped) break;
        files += await this.#prune(label);
      }
    } catch (error) {
      counts.failures.add('retention', 1);
      logger.warn('could not check for old usage files', { why: errorMessage(error) });
    }
    if (files > 0) logger.info('old usage files were deleted', { files, keepDays });
    this.#sweepAfter(hostingLimits.retentionEveryMs);
  }

  /** Returns the number of deleted files. Never rejects, so that one customer's damage does not stop the sweep. */
  async #prune(label: string): Promise<number> {
    const { logger, counts, storage, keepDays } = this.#parts;
    const nowMs = cautiousTimeMs(this.#parts);
    const deleteInServer = this.#servers.get(label);
    try {
      if (deleteInServer !== undefined) return await deleteInServer(nowMs, keepDays);
      return (await storage.pruneUsage?.(label, (names) => oldUsageFiles(names, { nowMs, keepDays }))) ?? 0;
    } catch (error) {
      counts.failures.add('retention', 1);
      logger.warn('old usage files could not be deleted', { customer: label, why: errorMessage(error) });
      return 0;
    }
  }
}
