import { type ClientOptions, createClient } from '@lic/client';
import { errorMessage } from '@lic/interfaces';
import { clientOptions } from '../../remote/server-list.ts';
import { JobBooking } from './job-booking.ts';
import { type JobAnswer, JobFiles, jobOf, pollMs } from './job-files.ts';
import { pause } from './pause.ts';
import { startedJobs } from './slurm-commands.ts';
import type { SlurmConfig } from './slurm-config.ts';
import { reserveSeatsOfOthers } from './slurm-counts.ts';
import { licenseOf } from './slurm-licenses.ts';

/**
 * Holds the bookings that prologs request, releases those of jobs that have ended, and keeps Slurm's counts true. It
 * has no orderly end: its bookings last for a lease, within which the next loop takes them over.
 */
export class SlurmLoop {
  readonly #config: SlurmConfig;
  readonly #files: JobFiles;
  readonly #access: ReadonlyMap<string, ClientOptions>;
  readonly #log: (text: string) => void;
  readonly #runs = new Map<string, AbortController>();
  /** The booked seats by Slurm's name. */
  readonly #booked = new Map<string, number>();

  private constructor(
    config: SlurmConfig,
    files: JobFiles,
    access: ReadonlyMap<string, ClientOptions>,
    log: (text: string) => void,
  ) {
    this.#config = config;
    this.#files = files;
    this.#access = access;
    this.#log = log;
  }

  /** Rejects if the directory or a vendor's files can't be used. After that it logs errors, and never settles. */
  static async run(config: SlurmConfig, log: (text: string) => void): Promise<never> {
    const access = new Map<string, ClientOptions>();
    for (const [vendor, { servers, vendorKey, ca }] of Object.entries(config.vendors))
      access.set(vendor, { ...(await clientOptions({ servers: servers.join(), vendorKey, ca })), booking: false });
    const loop = new SlurmLoop(config, await JobFiles.open(config.directory), access, log);
    log(`booking the licenses of ${[...access.keys()].join(', ')} for Slurm`);
    return Promise.race([
      loop.#repeat('reading requests', pollMs, () => loop.#followRequests()),
      loop.#repeat('listing jobs', config.interval, () => loop.#removeEndedJobs()),
      ...[...access].map(([vendor, options]) => loop.#keepCounts(vendor, options)),
    ]);
  }

  /** Logs an error once, however long it lasts. */
  async #repeat(what: string, everyMs: number, work: () => Promise<void>): Promise<never> {
    let failure: string | undefined;
    for (;;) {
      const outcome = await work().then(() => undefined, errorMessage);
      if (outcome !== failure) this.#log(outcome === undefined ? `${what} works again` : `${what}: ${outcome}`);
      failure = outcome;
      await pause(everyMs);
    }
  }

  async #followRequests(): Promise<void> {
    const requested = await this.#files.runs('request');
    for (const [run, over] of this.#runs) {
      if (requested.has(run)) continue;
      over.abort();
      this.#runs.delete(run);
    }
    for (const run of requested) {
      if (this.#runs.has(run)) continue;
      const over = new AbortController();
      this.#runs.set(run, over);
      void this.#serve(run, over.signal);
    }
  }

  /** One job's error stops no other job. */
  async #serve(run: string, signal: AbortSignal): Promise<void> {
    const log = (text: string): void => this.#log(`job ${jobOf(run)}: ${text}`);
    const answer = (outcome: JobAnswer): Promise<void> => this.#files.answer(run, outcome);
    const count = (name: string, seats: number): void =>
      void this.#booked.set(name, (this.#booked.get(name) ?? 0) + seats);
    try {
      const [request, answered] = await Promise.all([this.#files.requestOf(run), this.#files.answerOf(run)]);
      if (request === undefined || answered?.refusal !== undefined) return;
      const booking = new JobBooking(request, {
        vendors: this.#config.vendors,
        access: this.#access,
        signal,
        count,
        log,
      });
      await (answered === undefined ? booking.book(answer) : booking.takeOver());
    } catch (error) {
      log(signal.aborted ? 'ended while it waited' : errorMessage(error));
      if (!signal.aborted) await answer({ refusal: errorMessage(error) }).catch((cause) => log(errorMessage(cause)));
    }
  }

  /** For jobs whose epilog has not run. The files are listed first, so that Slurm already knows each of their jobs. */
  async #removeEndedJobs(): Promise<void> {
    const runs = await this.#files.runs();
    if (runs.size === 0) return;
    const started = await startedJobs();
    await this.#files.remove((run) => runs.has(run) && !started.has(jobOf(run)));
  }

  #keepCounts(vendor: string, options: ClientOptions): Promise<never> {
    const client = createClient(options);
    const ownLicense = (name: string) => {
      const license = licenseOf(name, this.#config.vendors);
      return license?.vendor === vendor ? license : undefined;
    };
    return this.#repeat(`counting the seats of ${vendor}`, this.#config.interval, async () => {
      const report = await client.status();
      if (!report.quorum) throw new Error('the servers have no quorum');
      await reserveSeatsOfOthers(report, ownLicense, new Map(this.#booked));
    });
  }
}
