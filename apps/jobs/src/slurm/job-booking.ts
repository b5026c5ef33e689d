import { once } from 'node:events';
import type { ClientOptions } from '@lic/client';
import type { Routed } from '@lic/common/src/remote/routed-clients.ts';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { SeatSupervisor } from '../run/seat-supervisor.ts';
import { bookingSource } from '../seats/booking-source.ts';
import { isHeld, type Refusal } from '../seats/held-seats.ts';
import type { JobRequest } from './job-files.ts';
import type { SlurmConfig } from './slurm-config.ts';
import { licenseOf } from './slurm-licenses.ts';
import { waitForSeats } from './wait-for-seats.ts';

/** A job that has its nodes rather waits for an election or a restart than is requeued. */
const controlWaitMs = 60_000;

/** The dependencies of {@link JobBooking}. */
export interface JobBookingParts {
  readonly vendors: SlurmConfig['vendors'];
  /** How to reach the servers of each vendor, in the order in which they are booked. */
  readonly access: ReadonlyMap<string, Routed<ClientOptions>>;
  /** The run is over. */
  readonly signal: AbortSignal;
  /** Counts seats of a license of Slurm as booked, or with a negative number as released. */
  count(license: string, seats: number): void;
  log(text: string): void;
}

/** The bookings of one run of a job: one at each vendor, all under the job's key. */
export class JobBooking {
  readonly #request: JobRequest;
  readonly #parts: JobBookingParts;
  readonly #vendors: readonly string[];

  constructor(request: JobRequest, parts: JobBookingParts) {
    this.#request = request;
    this.#parts = parts;
    this.#vendors = [...parts.access.keys()].filter((vendor) => this.#licensesOf(vendor).length > 0);
  }

  /**
   * Books at one vendor after the other, calls `onBooked`, and holds the seats until the run is over. All jobs use the
   * same order of vendors, so no two wait for each other. After a refusal it holds nothing.
   */
  async book(onBooked: () => Promise<void>): Promise<Refusal | undefined> {
    const bookFrom = ([vendor, ...others]: readonly string[]): Promise<Refusal | undefined> => {
      if (vendor === undefined) return onBooked().then(() => this.#over());
      return this.#during(vendor, Math.max(0, this.#request.untilMs - runtime.now()), () => bookFrom(others));
    };
    const unknown = Object.keys(this.#request.seats).find((name) => !licenseOf(name, this.#parts.vendors));
    if (unknown === undefined) return bookFrom(this.#vendors);
    throw new LicError('SLURM_LICENSES', `lic slurm loop has no vendor configured for ${unknown}. Restart the loop.`);
  }

  /** Takes over what an earlier loop has booked for this run, and holds it until the run is over. */
  async takeOver(): Promise<void> {
    await Promise.all(this.#vendors.map((vendor) => this.#during(vendor, 0, () => this.#over())));
  }

  /** Holds a vendor's seats during `work`. Returns their refusal, or that of `work`. */
  async #during(
    vendor: string,
    waitMs: number,
    work: () => Promise<Refusal | undefined>,
  ): Promise<Refusal | undefined> {
    const { access, signal, count, log } = this.#parts;
    const { key, identity } = this.#request;
    const licenses = this.#licensesOf(vendor);
    const features = licenses.map(({ feature }) => feature);
    const wanted = { features, count: 1, counts: licenses.map(({ seats }) => ({ count: seats })), waitMs };
    const terms = Object.fromEntries(
      licenses.map(({ feature, version, releasedAt }) => [feature, { version, releasedAt }]),
    );
    const options = { ...access.get(vendor)!, identity, controlWaitMs };
    await using source = bookingSource(options, { key, takeOver: true, terms });
    const what = licenses.map(({ name, seats }) => `${name}:${seats}`).join(',');
    const held = await waitForSeats(source, wanted, { signal, onQueued: () => log(`waiting for ${what}`) });
    if (!isHeld(held)) {
      log(`could not book ${what}: ${held.message} (${held.code})`);
      return held;
    }
    log(`booked ${what} as ${held.grants.map(({ id }) => id).join(', ')}`);
    const supervisor = new SeatSupervisor({ runtime, source, wanted, warn: log, note: () => {}, lost: log }, held);
    for (const { name, seats } of licenses) count(name, seats);
    try {
      return await work();
    } finally {
      for (const { name, seats } of licenses) count(name, -seats);
      await supervisor.giveBack();
      log(`released ${what}`);
    }
  }

  #licensesOf(vendor: string) {
    return Object.entries(this.#request.seats).flatMap(([name, seats]) => {
      const license = licenseOf(name, this.#parts.vendors);
      return license?.vendor === vendor ? [{ ...license, name, seats }] : [];
    });
  }

  async #over(): Promise<undefined> {
    if (!this.#parts.signal.aborted) await once(this.#parts.signal, 'abort');
  }
}
