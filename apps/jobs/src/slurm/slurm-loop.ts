import type { ClientOptions } from '@lic/client';
import type { Routed } from '@lic/common/src/remote/routed-clients.ts';
import { clientOptions, forSeats, listServers, resolveAccess } from '@lic/common/src/remote/server-list.ts';
import { errorMessage } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { JobBooking } from './job-booking.ts';
import { type JobAnswer, JobFiles, type JobRequest, jobOf, pollMs } from './job-files.ts';
import { componentsOf, newRequest } from './job-request.ts';
import { PolicyHolds } from './policy-holds.ts';
import { runCommand, show } from './slurm-commands.ts';
import type { SlurmConfig } from './slurm-config.ts';
import { reservationCommands, seatsToOffer } from './slurm-counts.ts';
import { listJobs, type SlurmJob } from './slurm-jobs.ts';
import { licenseOf, possibleSeats } from './slurm-licenses.ts';
import { VendorSeats } from './vendor-seats.ts';

/** Pending jobs with these reasons would not start if they had their seats. */
const notEligible = /^(JobHeld|Dependency|BeginTime|JobArrayTaskLimit)/;

/** How often the loop checks that its secrets are valid. */
const roleCheckMs = 30_000;

/**
 * Holds the bookings that prologs request, releases those of jobs that have ended, and keeps Slurm's counts true. It
 * has no orderly end: its bookings last for a lease, within which the next loop takes them over.
 */
export class SlurmLoop {
  readonly #config: SlurmConfig;
  readonly #files: JobFiles;
  readonly #access = new Map<string, Routed<ClientOptions>>();
  readonly #seats = new Map<string, VendorSeats>();
  readonly #holds: PolicyHolds;
  readonly #log: (text: string) => void;
  readonly #runs = new Map<string, AbortController>();
  /** The booked seats by Slurm's name. */
  readonly #booked = new Map<string, number>();
  /** The free seats that Slurm was told of, by its name. */
  readonly #offered = new Map<string, number>();
  #pending: readonly SlurmJob[] = [];

  private constructor(config: SlurmConfig, files: JobFiles, log: (text: string) => void) {
    this.#config = config;
    this.#files = files;
    this.#holds = new PolicyHolds({ config, seats: this.#seats, offered: this.#offered, log });
    this.#log = log;
  }

  /** Rejects if the directory or a vendor's files can't be used. After that it logs errors, and never settles. */
  static async run(config: SlurmConfig, log: (text: string) => void): Promise<never> {
    const loop = new SlurmLoop(config, await JobFiles.open(config.directory), log);
    for (const [vendor, { servers, vendorKey, ca, tokenFile }] of Object.entries(config.vendors)) {
      const options = { servers: servers.join(), vendorKey, ca, tokenFile };
      const seats = forSeats(options);
      loop.#access.set(vendor, { ...(await clientOptions(seats)), booking: false });
      loop.#seats.set(vendor, new VendorSeats(await listServers(seats), await resolveAccess(seats)));
    }
    const vendors = Object.keys(config.vendors);
    await loop.#files.publishSettings(config.wait, vendors);
    log(`booking the licenses of ${vendors.join(', ')} for Slurm`);
    return Promise.race([
      loop.#repeat('reading requests', pollMs, () => loop.#followRequests()),
      loop.#repeat('listing jobs', config.interval, () => loop.#followJobs()),
      ...[...loop.#seats].flatMap(([vendor, seats]) => [
        loop.#repeat(`reading the policy of ${vendor}`, roleCheckMs, () => seats.checkRole()),
        loop.#repeat(`counting the seats of ${vendor}`, config.interval, () => loop.#updateCounts(vendor)),
      ]),
    ]);
  }

  /** Logs an error once, however long it lasts. */
  async #repeat(what: string, everyMs: number, work: () => Promise<void>): Promise<never> {
    let failure: string | undefined;
    for (;;) {
      const outcome = await work().then(() => undefined, errorMessage);
      if (outcome !== failure) this.#log(outcome === undefined ? `${what} works again` : `${what}: ${outcome}`);
      failure = outcome;
      await sleep(runtime, everyMs);
    }
  }

  async #followRequests(): Promise<void> {
    const requested = await this.#files.runs(['job', 'request']);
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
      const [request, answered] = await Promise.all([this.#requestOf(run), this.#files.answerOf(run)]);
      if (answered?.refusal !== undefined) return;
      const booking = new JobBooking(request, {
        vendors: this.#config.vendors,
        access: this.#access,
        signal,
        count,
        log,
      });
      if (answered !== undefined) return await booking.takeOver();
      const refusal = await this.#holds.admit({ id: jobOf(run), request, signal }, () =>
        booking.book(() => answer({})),
      );
      if (refusal !== undefined) await answer({ refusal });
    } catch (error) {
      log(signal.aborted ? 'ended while waiting' : errorMessage(error));
      if (!signal.aborted) await answer({ refusal: errorMessage(error) }).catch((cause) => log(errorMessage(cause)));
    }
  }

  /** A request is stored before it is booked, so that the next loop has its key. */
  async #requestOf(run: string): Promise<JobRequest> {
    const stored = await this.#files.requestOf(run);
    if (stored !== undefined) return stored;
    const request = await newRequest(await componentsOf(await this.#files.variablesOf(run)), this.#config);
    await this.#files.keepRequest(run, request);
    return request;
  }

  /** Also ends runs whose epilog has not run. The files are listed first, so that Slurm knows each of their jobs. */
  async #followJobs(): Promise<void> {
    const runs = await this.#files.runs();
    const jobs = await listJobs();
    const started = new Set(jobs.filter(({ state }) => state !== 'PD').map(({ id }) => id));
    await this.#files.remove((run) => runs.has(run) && !started.has(jobOf(run)));
    this.#pending = jobs.filter((job) => job.state === 'PD' && job.licenses !== '' && !notEligible.test(job.reason));
    // A prolog removes this file before its job runs, so these files are listed last.
    const unfinished = [...(await this.#files.runs(['job']))].filter((run) => runs.has(run));
    const running = new Map(jobs.filter(({ state }) => state === 'R').map((job) => [job.id, job]));
    for (const run of unfinished) {
      const job = running.get(jobOf(run));
      if (job !== undefined) await this.#abandon(run, job);
    }
    await this.#holds.release(jobs);
  }

  /**
   * A controller that stops or is reconfigured kills its prologs, and takes that for success. The job then has no key,
   * so its own booking would deny it. Slurm may also have lost the launch of its script.
   */
  async #abandon(run: string, job: SlurmJob): Promise<void> {
    this.#log(`job ${job.id}: its prolog was killed, so it ${job.canRequeue ? 'is requeued' : 'has no booking'}`);
    await this.#files.remove((one) => one === run);
    // A heterogeneous job is requeued as a whole.
    if (job.canRequeue) await runCommand(['scontrol', 'requeue', job.address.replace('+0', '')]);
  }

  /** One license's error stops no other. While the servers don't answer, no seat is offered, so jobs stay pending. */
  async #updateCounts(vendor: string): Promise<void> {
    const { vendors } = this.#config;
    const seats = this.#seats.get(vendor)!;
    const errors: string[] = [];
    const bookedBefore = new Map(this.#booked);
    await seats.refresh().catch((error: unknown) => errors.push(errorMessage(error)));
    const bookedAfter = new Map(this.#booked);
    const reservations = await show('reservations');
    for (const fields of await show('licenses')) {
      const name = fields.get('LicenseName') ?? '';
      const license = licenseOf(name, vendors);
      if (license?.vendor !== vendor) continue;
      try {
        const pending = this.#pending.filter(
          ({ licenses }) => licenses.includes(name) && name in possibleSeats(licenses, vendors),
        );
        const free = await seatsToOffer(seats, license, pending);
        this.#offered.set(name, free);
        // A seat that was booked or released meanwhile may be among the free ones, and must not count twice.
        const booked = Math.min(bookedBefore.get(name) ?? 0, bookedAfter.get(name) ?? 0);
        for (const command of reservationCommands(name, Number(fields.get('Total')) - free - booked, reservations))
          await runCommand(['scontrol', ...command]);
      } catch (error) {
        errors.push(`${name}: ${errorMessage(error)}`);
      }
    }
    if (errors.length > 0) throw new Error(errors.join('; '));
  }
}
