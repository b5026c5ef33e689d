import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import { LicError, type Runtime } from '@lic/interfaces';
import { type SeatClient, takeSeats } from '../seats/client-seats.ts';
import { isHeld, type QueuePlace, type Refusal, type TakeOptions } from '../seats/held-seats.ts';
import { Clients } from './clients.ts';
import { IdleSeats, type JobSeats } from './idle-seats.ts';
import { Job, type JobConnection } from './job.ts';
import { type AgentReport, seatsOf } from './report.ts';

/**
 * The maximum number of concurrent jobs, equal to the limit of grants per session. Further jobs are refused with
 * `AGENT_BUSY`.
 */
export const jobsMax = 10_000;
/** How long a stopping agent waits for jobs that hold seats, ms. Most jobs are short. */
export const stopWaitMs = 10_000;

export interface AgentParts {
  readonly runtime: Runtime;
  /** How long seats are reused for further jobs, counted from their grant. 0 disables reuse. */
  readonly keepMs: number;
  /** Creates a client for jobs with this purpose. */
  clientFor(purpose: Purpose): SeatClient;
}

/** Holds seats for the jobs of one user on one machine. A job has its seats until its connection ends. */
export class Agent {
  readonly #parts: AgentParts;
  readonly #clients: Clients;
  readonly #idle: IdleSeats;
  readonly #jobs = new Set<Job>();
  readonly #checkins = new Set<Promise<void>>();
  #served = 0;
  #refused = 0;
  #isStopping = false;
  #onJobOver = (): void => {};

  constructor(parts: AgentParts) {
    this.#parts = parts;
    this.#clients = new Clients((purpose) => parts.clientFor(purpose));
    this.#idle = new IdleSeats(parts.runtime, (seats) => this.#giveBack(seats));
  }

  /** Accepts a job. */
  connect(connection: JobConnection): Job {
    const job: Job = new Job(connection, {
      take: (wanted, purpose, options) => this.#take(wanted, purpose, options),
      putBack: (seats, isReusable) => this.#putBack(seats, isReusable),
      report: () => this.report(),
      over: () => {
        this.#jobs.delete(job);
        this.#onJobOver();
      },
    });
    this.#jobs.add(job);
    if (this.#jobs.size > jobsMax)
      job.refuse(
        new LicError(
          'AGENT_BUSY',
          `The agent has reached its limit of ${jobsMax} jobs. Connect to the servers directly.`,
        ),
      );
    return job;
  }

  report(): AgentReport {
    const jobs = [...this.#jobs];
    const inUse = jobs.flatMap(({ seats }) => seats ?? []);
    return {
      jobs: {
        holding: inUse.length,
        waiting: jobs.filter(({ waitsFor }) => waitsFor.length > 0).length,
        served: this.#served,
        refused: this.#refused,
      },
      seats: seatsOf(inUse, this.#idle.all()),
    };
  }

  /**
   * Refuses new requests and waits for jobs that hold seats, up to `waitMs` or until `signal` aborts. Then it
   * notifies the remaining jobs. They may still be working, so only the other seats are checked in.
   *
   * @returns Whether seats are left. The process must then exit, which leaves them to the reclaim timeout.
   */
  async stop(signal: AbortSignal, waitMs: number = stopWaitMs): Promise<boolean> {
    this.#isStopping = true;
    for (const job of this.#jobs) if (job.seats === undefined) job.refuse(stoppingError());
    await Promise.all([this.#idle.releaseAll(), this.#jobsOver(signal, waitMs)]);
    const inUse = [...this.#jobs].flatMap(({ seats }) => seats?.purpose ?? []);
    for (const job of [...this.#jobs]) job.dismiss();
    await Promise.all([this.releaseUnused(), this.#clients.closeExcept(inUse)]);
    return inUse.length > 0;
  }

  /** Checks in the seats that no job uses, and waits for all pending checkins. */
  async releaseUnused(): Promise<void> {
    await Promise.all([this.#idle.releaseAll(), ...this.#checkins]);
  }

  #jobsOver(signal: AbortSignal, waitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#parts.runtime.setTimer(waitMs, resolve);
      const done = (): void => {
        timer.cancel();
        resolve();
      };
      this.#onJobOver = () => {
        if (this.#jobs.size === 0 || signal.aborted) done();
      };
      signal.addEventListener('abort', this.#onJobOver);
      this.#onJobOver();
    });
  }

  async #take(wanted: SeatRequest, purpose: Purpose, options: TakeOptions): Promise<JobSeats | Refusal> {
    if (this.#isStopping) throw stoppingError();
    const requestKey = JSON.stringify({ ...wanted, waitMs: undefined, ...purpose });
    const seats = this.#idle.take(requestKey) ?? (await this.#checkout(requestKey, { wanted, purpose, options }));
    if ('granted' in seats) this.#refused++;
    else this.#served++;
    return seats;
  }

  /**
   * Checks out from the servers. Idle seats of the same features are checked in first, so that unused seats held here
   * cause no denial.
   */
  async #checkout(
    requestKey: string,
    {
      wanted,
      purpose,
      options,
    }: { readonly wanted: SeatRequest; readonly purpose: Purpose; readonly options: TakeOptions },
  ): Promise<JobSeats | Refusal> {
    await this.#idle.release(wanted.features);
    const client = this.#clients.use(purpose);
    const onQueued = (place: QueuePlace): void => {
      void this.#idle.release(wanted.features);
      options.onQueued(place);
    };
    const outcome = await takeSeats(client, wanted, { ...options, onQueued }).catch((error: unknown) => {
      this.#clients.release(purpose);
      throw error;
    });
    if (isHeld(outcome))
      return {
        held: outcome,
        purpose,
        wanted: requestKey,
        keepUntilMs: this.#parts.runtime.monotonic() + this.#parts.keepMs,
      };
    this.#clients.release(purpose);
    return outcome;
  }

  #putBack(seats: JobSeats, isReusable: boolean): void {
    if (isReusable && !this.#isStopping && this.#parts.keepMs > 0 && !this.#isWaitedFor(seats)) this.#idle.add(seats);
    else void this.#giveBack(seats);
  }

  /**
   * Whether another job is queued on the servers for these features. If so, the pool is full and other users may be
   * waiting too, so the seats are not kept.
   */
  #isWaitedFor({ held }: JobSeats): boolean {
    return [...this.#jobs].some(({ waitsFor }) => held.grants.some(({ feature }) => waitsFor.includes(feature)));
  }

  async #giveBack(seats: JobSeats): Promise<void> {
    const checkin = seats.held.giveBack();
    this.#checkins.add(checkin);
    await checkin;
    this.#checkins.delete(checkin);
    this.#clients.release(seats.purpose);
  }
}

const stoppingError = (): LicError =>
  new LicError('AGENT_STOPPING', 'The agent is stopping. Connect to the servers directly.');
