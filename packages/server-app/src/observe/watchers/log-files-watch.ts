import { errorMessage, type LogStore } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { PeriodicTask } from '@lic/runtime/internal/async';
import type { ServerContext } from '../../cluster/replica/context.ts';

const pollMs = 2_000;

interface LogFilesWatchParts extends Pick<ServerContext, 'runtime' | 'logger'> {
  /** Undefined with a shared log. */
  readonly store: Pick<LogStore, 'lostFiles' | 'rewriteFiles'> | undefined;
}

/**
 * Finds out whether a restart would still find the log. Writes can't show that, because they succeed on an open file
 * that has been removed. The store then writes its files again. If it can't, the server keeps serving, since its memory
 * may have the last copy of the data.
 */
export class LogFilesWatch extends PeriodicTask {
  readonly #parts: LogFilesWatchParts;
  #lost: readonly string[] = [];
  /** A disk that hangs must take only one thread of the pool. */
  #isChecking = false;

  constructor(parts: LogFilesWatchParts) {
    super(parts.runtime, pollMs);
    this.#parts = parts;
  }

  notices(): readonly Notice[] {
    const [first, ...others] = this.#lost;
    if (first === undefined) return [];
    const files = others.length === 0 ? first : `${first} and ${others.length} more`;
    return [
      notice(
        'LOG_FILES_LOST',
        `Some of the server's log files were removed or replaced: ${files}. The server may lose its data on restart.`,
      ),
    ];
  }

  protected run(): number {
    if (!this.#isChecking) void this.#check();
    return pollMs;
  }

  async #check(): Promise<void> {
    const { store, logger } = this.#parts;
    const before = this.#lost;
    this.#isChecking = true;
    const lost = await store?.lostFiles?.().catch(() => undefined);
    const why = lost === undefined || lost.length === 0 || this.isStopped ? undefined : await this.#rewrite(lost);
    this.#isChecking = false;
    if (lost === undefined || this.isStopped) return;
    this.#lost = why === undefined ? [] : lost;
    if (before.length === 0)
      for (const { code, advice } of this.notices())
        logger.error('log files were removed or replaced', { code, files: lost, why, advice });
    else if (this.#lost.length === 0) logger.info('all log files are present again');
  }

  /** Returns why the files are still lost, if they are. */
  async #rewrite(files: readonly string[]): Promise<string | undefined> {
    const { store, logger } = this.#parts;
    if (store?.rewriteFiles === undefined) return "This store can't write its files again.";
    try {
      const copy = await store.rewriteFiles();
      logger.warn('log files were removed or replaced, and have been written again', { files, copy });
      return undefined;
    } catch (error) {
      return errorMessage(error);
    }
  }
}
