import { setMaxListeners } from 'node:events';
import { errorMessage, isLicError, LicError, type Logger, type Runtime } from '@lic/interfaces';
import { EstimateJobs, type EstimateQuery, type UsageReader } from '@lic/usage';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { ReaderPool, type ReportProcess } from './reader-pool.ts';
import { RecordMirror, removeAbandonedMirrors } from './record-mirror.ts';
import { type ReportLimits, reportLimits } from './report-limits.ts';

/** How a hosting process sums up its customers' usage records. */
export interface ReportOptions {
  readonly startProcess: () => ReportProcess;
  /** Where each customer that reads reports gets a private directory, such as the system's temporary one. */
  readonly directory: string;
  readonly limits?: Partial<ReportLimits>;
}

/** The server whose record is read. */
interface ReportedServer {
  readonly usage: CustomerStorage['usage'];
  readonly logger: Logger;
  /** Keeps the server awake during `work`. */
  readonly whileAwake: <Result>(work: () => Promise<Result>) => Promise<Result>;
}

type Work<Result> = (reader: Required<UsageReader>, running: ReportProcess) => Promise<Result>;

interface EstimateRun {
  readonly query: EstimateQuery;
  readonly onProgress: (done: number) => void;
  readonly running: ReportProcess;
}

/** The reports of one run of a customer's server. */
export interface CustomerReports {
  readonly reader: UsageReader;
  /** Fails the reports that run or wait, and removes the temporary files. Never rejects. */
  close(): Promise<void>;
}

/**
 * The usage reports of all customers of a process. A customer's temporary files last only while its server runs, so
 * none outlive a takeover or an erasure, whichever process carries that out.
 */
export class HostedReports {
  readonly #runtime: Runtime;
  readonly #directory: string;
  readonly #limits: ReportLimits;
  readonly #pool: ReaderPool;
  /** The mirrors that may have a directory, least recently used first, with the loggers of their customers. */
  readonly #mirrors = new Map<RecordMirror, Logger>();

  private constructor(options: ReportOptions, runtime: Runtime) {
    this.#runtime = runtime;
    this.#directory = options.directory;
    this.#limits = { ...reportLimits, ...options.limits };
    this.#pool = new ReaderPool(runtime, options.startProcess, this.#limits);
  }

  static async start(options: ReportOptions, context: { runtime: Runtime; logger: Logger }): Promise<HostedReports> {
    await removeAbandonedMirrors(options.directory).catch((error: unknown) =>
      context.logger.warn('could not clean the temporary directory for reports', { why: errorMessage(error) }),
    );
    return new HostedReports(options, context.runtime);
  }

  open({ usage, logger, whileAwake }: ReportedServer): CustomerReports {
    const mirror = new RecordMirror(usage, this.#directory);
    const closing = new AbortController();
    setMaxListeners(this.#limits.pendingMax, closing.signal);
    const pending = new Set<Promise<unknown>>();

    const ask = <Result>(work: Work<Result>, signal = closing.signal) => {
      const report = whileAwake(() =>
        this.#pool.run(mirror, signal, async (processOf) => {
          const directory = await this.#update(mirror, logger, signal);
          const running = processOf();
          return work(running.readerOf(directory), running);
        }),
      );
      pending.add(report);
      return report.finally(() => pending.delete(report));
    };
    // An estimate is one turn. Between two turns, the process would drop its progress for another customer.
    const estimates = new EstimateJobs(this.#runtime, (query, { signal, onProgress }) =>
      ask(
        (reader, running) => this.#estimate(reader, { query, onProgress, running }),
        AbortSignal.any([signal, closing.signal]),
      ),
    );
    return {
      // Without `prepare`, a customer who reads no reports costs neither a process nor a file.
      reader: {
        summary: (query) => ask((reader) => reader.summary(query)),
        table: (query) => ask((reader) => reader.table(query)),
        curve: (query) => ask((reader) => reader.curve(query)),
        history: (query) => ask((reader) => reader.history(query)),
        userHistory: (query) => ask((reader) => reader.userHistory(query)),
        users: (query) => ask((reader) => reader.users(query)),
        acts: (query) => ask((reader) => reader.acts(query)),
        statement: (query) => ask((reader) => reader.statement(query)),
        estimate: (query) => estimates.ask(query),
      },
      close: async () => {
        closing.abort(new LicError('NOT_READY', 'The server has stopped. Try again.', { retryable: true }));
        await Promise.allSettled(pending);
        await this.#remove(mirror, logger);
      },
    };
  }

  /** Ends the reader processes, after the reports of all customers were closed. */
  close(): Promise<void> {
    return this.#pool.close();
  }

  async #estimate(reader: Required<UsageReader>, { query, onProgress, running }: EstimateRun) {
    const { estimateMsMax } = this.#limits;
    const endMs = this.#runtime.monotonic() + estimateMsMax;
    while (this.#runtime.monotonic() < endMs) {
      const { progress, pools } = await reader.estimate(query);
      if (pools !== undefined) return pools;
      onProgress(progress);
    }
    await running.end();
    const message = `The estimate took longer than ${estimateMsMax / 1_000} s. Request a shorter period.`;
    throw new LicError('USAGE_RECORD_UNREADABLE', message);
  }

  async #update(mirror: RecordMirror, logger: Logger, signal: AbortSignal): Promise<string> {
    const { sliceBytes } = this.#limits;
    this.#mirrors.delete(mirror);
    this.#mirrors.set(mirror, logger);
    try {
      return await mirror.update({ signal, sliceBytes, makeRoom: (bytes) => this.#makeRoom(mirror, bytes) });
    } catch (error) {
      signal.throwIfAborted();
      logger.warn('a usage record could not be prepared for a report', { why: errorMessage(error) });
      await this.#remove(mirror, logger);
      if (isLicError(error, 'USAGE_RECORD_UNREADABLE')) throw error;
      // The cause names the vendor's paths or database.
      const message = "The usage record can't be read right now. Try again later. The vendor's log has the details.";
      throw new LicError('USAGE_RECORD_UNREADABLE', message, { retryable: true });
    }
  }

  async #makeRoom(mirror: RecordMirror, bytes: number): Promise<void> {
    const { copyBytesMax, processesMax, directoriesMax } = this.#limits;
    // With this share, the records of all running reports fit together.
    const shareBytes = copyBytesMax / processesMax;
    if (bytes > shareBytes) {
      const message = `The usage record is larger than ${Math.floor(shareBytes / 1024 ** 2)} MiB, which is too large for a hosted server to summarize. Download it with \`lic report export\`, and run \`lic report\` on the files.`;
      throw new LicError('USAGE_RECORD_UNREADABLE', message);
    }
    mirror.bytes = bytes;
    for (const [other, logger] of this.#mirrors) {
      const totalBytes = [...this.#mirrors.keys()].reduce((sum, one) => sum + one.bytes, 0);
      if (totalBytes <= copyBytesMax && this.#mirrors.size <= directoriesMax) return;
      if (!this.#pool.hasTurn(other)) await this.#remove(other, logger);
    }
  }

  async #remove(mirror: RecordMirror, logger: Logger): Promise<void> {
    this.#mirrors.delete(mirror);
    await mirror.remove().catch((error: unknown) => {
      logger.error("the temporary files of a customer's reports could not be removed", { err: error });
    });
  }
}
