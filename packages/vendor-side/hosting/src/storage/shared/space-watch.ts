import { errorMessage, isLicError, type Logger, type Runtime } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import type { HostingStorage } from '../hosting-storage.ts';
import { sharedLimits } from './shared-limits.ts';

interface SpaceWatchParts {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** Its writes pass {@link SpaceWatch.watch}. */
  readonly storage: Pick<HostingStorage, 'name' | 'write'>;
}

const testDocument = 'probe';
/** The bytes of a test write. They are random, so that a database can't compress them, and fill several of its pages. */
const testBytes = 32 * 1024;

/**
 * Notices that a store's disk is full. A database still takes the rows that fit into the pages that it has, so a write
 * that succeeds does not show that there is room again. Only some time without a refused write does.
 */
export class SpaceWatch {
  readonly #parts: SpaceWatchParts;
  #refusedAtMs = Number.NEGATIVE_INFINITY;
  #test: Promise<void> = Promise.resolve();
  #nextTestAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: SpaceWatchParts) {
    this.#parts = parts;
  }

  get isFull(): boolean {
    return this.#refusedAgoMs < sharedLimits.fullReportedMs;
  }

  /** Whether a test write and all other recent writes have found room. Callers at about the same time share the test. */
  async hasRoom(): Promise<boolean> {
    if (this.#parts.runtime.monotonic() >= this.#nextTestAtMs) this.#test = this.#writeTest();
    await this.#test;
    return this.#refusedAgoMs >= sharedLimits.fullKeepsOwnersMs;
  }

  /** Settles as the write does, but only after a pause if that has found no room. */
  async watch<Result>(write: Promise<Result>): Promise<Result> {
    try {
      return await write;
    } catch (error) {
      if (isLicError(error, 'STORE_FULL')) await this.#noteRefusal(error);
      throw error;
    }
  }

  get #refusedAgoMs(): number {
    return this.#parts.runtime.monotonic() - this.#refusedAtMs;
  }

  async #writeTest(): Promise<void> {
    const { runtime, storage } = this.#parts;
    this.#nextTestAtMs = Number.POSITIVE_INFINITY;
    // A lack of room is noted by `watch`, and the caller's own write meets any other fault.
    await storage.write(testDocument, runtime.random(testBytes)).catch(() => {});
    this.#nextTestAtMs = runtime.monotonic() + sharedLimits.roomTestGapMs;
  }

  #noteRefusal(error: unknown): Promise<void> {
    const { runtime, logger, storage } = this.#parts;
    if (!this.isFull) logger.error("the storage's disk is full", { storage: storage.name, why: errorMessage(error) });
    this.#refusedAtMs = runtime.monotonic();
    return sleep(runtime, sharedLimits.fullPauseMs);
  }
}
