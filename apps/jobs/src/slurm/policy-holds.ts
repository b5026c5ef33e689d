import { readHoldComment } from '@lic/common/src/output/stored-wording.ts';
import { runtime } from '@lic/runtime';
import { SerialQueue, sleep } from '@lic/runtime/internal/async';
import type { Refusal } from '../seats/held-seats.ts';
import { type AvailableSeats, availableSeats } from './available-seats.ts';
import { ownComment, writeComment } from './job-comment.ts';
import type { JobRequest } from './job-files.ts';
import { identityOf } from './job-request.ts';
import { runCommand } from './slurm-commands.ts';
import type { SlurmConfig } from './slurm-config.ts';
import { findJob, type SlurmJob } from './slurm-jobs.ts';
import { licenseOf, possibleSeats } from './slurm-licenses.ts';
import type { PolicyClient, VendorSeats } from './vendor-seats.ts';

/** The dependencies of {@link PolicyHolds}. */
export interface PolicyHoldsParts {
  readonly config: Pick<SlurmConfig, 'vendors' | 'interval'>;
  readonly seats: ReadonlyMap<string, VendorSeats>;
  /** The free seats that Slurm was told of, by the name of its license. */
  readonly offered: ReadonlyMap<string, number>;
  log(text: string): void;
}

/** One license of a job. */
interface Demand extends AvailableSeats {
  readonly name: string;
  readonly wanted: number;
}

/** The refusals that end when other jobs start or end, and those that end only with a new policy. */
const transientCodes = ['MAX_REACHED', 'RESERVED'];
const permanentCodes = ['EXCLUDED', 'NOT_INCLUDED'];
/** Slurm may start a job before the loop has released the seats of the one before it. */
const graceIntervals = 2;

const textOf = ({ message, code }: Refusal): string => `${message} (${code})`;

/**
 * Slurm counts a license for all users together, so it starts jobs that the policy refuses, and would requeue them
 * without end. This holds such a job in Slurm's queue, and releases it once the policy allows its seats.
 */
export class PolicyHolds {
  readonly #parts: PolicyHoldsParts;
  /** All tasks of an array may be refused together. */
  readonly #queue = new SerialQueue();

  constructor(parts: PolicyHoldsParts) {
    this.#parts = parts;
  }

  /**
   * Calls `book`, and again if the policy has refused the job and allows it soon. A job that can't be requeued uses
   * its whole wait for that. Returns the reason if the job must not start.
   */
  async admit(
    { id, request, signal }: { readonly id: string; readonly request: JobRequest; readonly signal: AbortSignal },
    book: () => Promise<Refusal | undefined>,
  ): Promise<string | undefined> {
    const { config, log } = this.#parts;
    const { identity, seats } = request;
    let refusal = (await this.#refuseReserved(request)) ?? (await book());
    if (refusal === undefined) return undefined;
    if (![...transientCodes, ...permanentCodes].includes(refusal.code)) return textOf(refusal);
    const [job, demands] = await Promise.all([this.#queue.run(() => findJob(id)), this.#demands(identity, seats)]);
    if (job === undefined || demands === undefined) return textOf(refusal);

    await this.#queue.run(() => this.#throttleArray(job, seats));
    const canFit = demands.every(({ wanted, max }) => wanted <= max);
    const graceEndMs = runtime.now() + graceIntervals * config.interval;
    const untilMs = Math.min(request.untilMs - config.interval, job.canRequeue ? graceEndMs : request.untilMs);
    while (canFit && transientCodes.includes(refusal.code) && runtime.now() < untilMs) {
      await sleep(runtime, config.interval);
      signal.throwIfAborted();
      // The wait outlasts an election.
      if (await this.#allows(identity, seats).catch(() => false)) refusal = await book();
      if (refusal === undefined) return undefined;
    }
    if (!job.canRequeue) return textOf(refusal);
    // The hold takes effect when the failed prolog requeues the job.
    await this.#queue.run(() => runCommand(['scontrol', 'uhold', job.address]));
    log(`job ${id}: held until the policy allows its seats`);
    return `Held after a refusal on ${identity.host}: ${textOf(refusal)}`;
  }

  /** Releases as many of each user's held jobs as the policy has room for, beside those that are about to start. */
  async release(jobs: readonly SlurmJob[]): Promise<void> {
    const { config, log } = this.#parts;
    const components = jobs.filter(({ id, leader }) => id !== leader);
    const marked = (mark: string) =>
      jobs.flatMap((job) => {
        // Slurm has the only record of a hold, in the job's comment, so any later loop can release it.
        const hold = readHoldComment(ownComment(job));
        if (hold?.mark !== mark || job.id !== job.leader) return [];
        const all = [job, ...components.filter(({ leader }) => leader === job.id)];
        return [
          { job, host: hold.host, seats: possibleSeats(all.map(({ licenses }) => licenses).join(), config.vendors) },
        ];
      });
    const promised = new Map<string, JobRequest['seats']>();
    const withPromised = (user: string, seats: JobRequest['seats']) =>
      Object.fromEntries(
        Object.entries(seats).map(([name, count]) => [name, count + (promised.get(user)?.[name] ?? 0)]),
      );
    const promise = (user: string, seats: JobRequest['seats']) =>
      promised.set(user, { ...promised.get(user), ...withPromised(user, seats) });

    for (const { job, seats } of marked('Released')) if (!job.reason.startsWith('JobHeld')) promise(job.user, seats);
    const errors: unknown[] = [];
    for (const { job, host, seats } of marked('Held')) {
      // An administrator's hold has another reason, and stays.
      if (job.state !== 'PD' || job.reason !== 'JobHeldUser') continue;
      // Servers that don't answer are reported by the count of seats, and must not delay other vendors' jobs.
      if (!(await this.#allows(identityOf(job, host), withPromised(job.user, seats)).catch(() => false))) continue;
      promise(job.user, seats);
      await this.#releaseJob(job, host).then(
        () => log(`job ${job.id}: no longer held`),
        (error: unknown) => errors.push(error),
      );
    }
    if (errors.length > 0) throw errors[0];
  }

  /** The comment changes first: once the job is released, its prolog may put the key there. */
  async #releaseJob(job: SlurmJob, host: string): Promise<void> {
    await writeComment(job, `Released after a refusal on ${host}`);
    await runCommand(['scontrol', 'release', job.address]).catch(async (error: unknown) => {
      await writeComment(job, ownComment(job));
      throw error;
    });
  }

  /** In the servers' queue, the job would keep Slurm from starting the one for which the seats were offered. */
  async #refuseReserved({ identity, seats }: JobRequest): Promise<Refusal | undefined> {
    if (!Object.keys(seats).some((name) => this.#offersReserved(name))) return undefined;
    const demands = await this.#demands(identity, seats).catch(() => undefined);
    const { name } = demands?.find((demand) => this.#isForOthers(demand)) ?? {};
    if (name === undefined) return undefined;
    return {
      granted: false,
      code: 'RESERVED',
      message: `The remaining seats for ${name} are reserved for other users by the policy.`,
    };
  }

  async #allows(client: PolicyClient, seats: JobRequest['seats']): Promise<boolean> {
    const demands = (await this.#demands(client, seats)) ?? [];
    return demands.every((demand) => demand.wanted <= demand.allowed && !this.#isForOthers(demand));
  }

  #isForOthers({ name, wanted, free }: Demand): boolean {
    return free < wanted && wanted <= (this.#parts.offered.get(name) ?? 0) && this.#offersReserved(name);
  }

  #offersReserved(name: string): boolean {
    const { config, seats, offered } = this.#parts;
    const license = licenseOf(name, config.vendors);
    if (license === undefined) return false;
    const sources = seats.get(license.vendor)!.sources(license);
    return (
      sources.some(({ pool }) => pool.reserved) &&
      (offered.get(name) ?? 0) > availableSeats(license.feature, sources).free
    );
  }

  /**
   * Lets Slurm run no more tasks simultaneously than a `max` rule allows, so that the others are not started in vain.
   */
  async #throttleArray(job: SlurmJob, seats: JobRequest['seats']): Promise<void> {
    const [, array] = /^(\d+)_/.exec(job.address) ?? [];
    if (array === undefined) return;
    // A limit for each host does not limit the array.
    const demands = (await this.#demands({ ...identityOf(job, ''), host: undefined }, seats)) ?? [];
    const tasksMax = Math.min(...demands.map(({ max, wanted }) => Math.floor(max / wanted)));
    if (tasksMax === 0 || !Number.isFinite(tasksMax)) return;
    const shown = await runCommand(['scontrol', '--oneliner', 'show', 'job', array]);
    if (Number(/ ArrayTaskThrottle=([1-9]\d*)/.exec(shown)?.[1]) <= tasksMax) return;
    // scontrol sets it, and yet fails if a task has ended.
    await runCommand(['scontrol', 'update', `JobId=${array}`, `ArrayTaskThrottle=${tasksMax}`], { accepted: [1] });
    this.#parts.log(`array ${array}: ArrayTaskThrottle is now ${tasksMax}, because of the policy`);
  }

  /** Undefined if a license belongs to none of the configured vendors. */
  async #demands(client: PolicyClient, seats: JobRequest['seats']): Promise<readonly Demand[] | undefined> {
    const demands: Demand[] = [];
    for (const [name, wanted] of Object.entries(seats)) {
      const license = licenseOf(name, this.#parts.config.vendors);
      if (license === undefined) return undefined;
      const available = await this.#parts.seats.get(license.vendor)!.forClient(license, client);
      demands.push({ ...available, name, wanted });
    }
    return demands;
  }
}
