import type { GrantView } from '@lic/core';
import { encodeBase64url } from '@lic/core/internal';
import { dayMs, hourMs, minuteMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/runtime/internal/virtual';
import { localMs, weekdayOf } from './calendar.ts';
import { type Demand, type Job, jobOf, randomDurationMs, randomJob } from './demands.ts';
import type { Person } from './people.ts';
import type { SimulatedTriad } from './simulated-triad.ts';

/** What all parts of a history need. */
export interface Stage {
  readonly triad: SimulatedTriad;
  readonly people: readonly Person[];
  readonly demands: readonly Demand[];
  readonly random: SeededRandom;
  /** When the history ends. */
  readonly nowMs: number;
}

/** A job that holds seats, or waits for them, when the history ends. */
export interface RunningJob {
  readonly job: Job;
  readonly demand: Demand;
  /** The random bytes from which its client made the id and the secret of its session. */
  readonly entropy: Uint8Array;
}

/** From Sunday on. */
const weekdayLoads = [0.03, 0.9, 1.1, 1.1, 1, 0.75, 0.06];

/** Schedules the ordinary work of one day. `pace` makes jobs that many times more frequent, and as much shorter. */
export function scheduleDay(stage: Stage, daysAgo: number, pace: number): void {
  const { triad, random, nowMs } = stage;
  const [midnightMs, weight] = [localMs(nowMs, daysAgo, 0), weekdayLoads[weekdayOf(nowMs, daysAgo)]!];
  for (const demand of stage.demands) {
    // Three jobs of average length fill the busy hours.
    const jobs = 3 * demand.load * weight * pace * (0.8 + 0.4 * random.float());
    for (let left = Math.floor(jobs + random.float()); left > 0; left--) {
      const [job, durationMs] = [randomJob(demand, random), randomDurationMs(random) / pace];
      const startMs = midnightMs + startHour(random) * hourMs;
      const hold = (grant: GrantView) => triad.at(triad.nowMs + durationMs, () => finish(stage, grant));
      // Jobs that still run at the end are scheduled separately.
      if (startMs + job.waitMs + durationMs < nowMs - minuteMs) triad.at(startMs, () => triad.checkout(job, hold));
    }
  }
  for (let left = Math.round(8 * weight); left > 0; left--) {
    const job = { ...plainJob(random.pick(stage.people), 'export'), count: random.between(5, 35) };
    triad.at(midnightMs + startHour(random) * hourMs, () => triad.consume(job));
  }
  if (weekdayOf(nowMs, daysAgo) === 1 && daysAgo > 4) leaveOpen(stage, midnightMs + 6 * hourMs);
}

/** Somebody takes a scarce seat before the others come, and keeps it for days. */
function leaveOpen({ triad, people }: Stage, atMs: number): void {
  const job = plainJob(personNamed(people, 'kira'), 'merge');
  triad.at(atMs, () =>
    triad.checkout(job, ({ session }) => triad.at(atMs + 3.5 * dayMs, () => triad.goodbye(session))),
  );
}

/** Mostly in office hours, and less often before lunch. */
function startHour(random: SeededRandom): number {
  if (random.chance(0.03)) return 24 * random.float();
  const hour = 7 + 6.75 * random.float() + 2.25 * random.float();
  return hour > 11 && hour < 12.5 && random.chance(0.4) ? hour + 1.75 : hour;
}

/** Most products are simply closed. Now and then one crashes, and its seats are reclaimed. */
function finish({ triad, random }: Stage, grant: GrantView): void {
  if (random.chance(0.01)) triad.apply({ kind: 'reclaim', session: grant.session, silentMs: dayMs });
  else if (random.chance(0.1)) triad.checkin(grant);
  else triad.goodbye(grant.session);
}

/** A job that takes one seat, and does not wait. */
export function plainJob({ user, host, projects }: Person, feature: string): Job {
  return { user, host, project: projects[0]!, feature, count: 1, waitMs: 0 };
}

/** Throws if the site has no such user. */
export function personNamed(people: readonly Person[], user: string): Person {
  const person = people.find((one) => one.user === user);
  if (person === undefined) throw new RangeError(`The demo has no user named ${user}.`);
  return person;
}

/**
 * Schedules the jobs that run when the history ends. They begin in its last four hours, so the site is busy at any time
 * of day.
 */
export function scheduleRunningJobs({ triad, people, demands, random, nowMs }: Stage): readonly RunningJob[] {
  const begin = (demand: Demand, chosen: Job, agoMs: number): RunningJob => {
    const [job, entropy] = [{ ...chosen, waitMs: dayMs }, random.bytes(48)];
    const keys = { id: encodeBase64url(entropy.subarray(0, 16)), secret: encodeBase64url(entropy.subarray(16)) };
    triad.at(nowMs - agoMs, () => triad.checkout(job, () => {}, keys));
    return { job, demand, entropy };
  };
  const holders = demands.flatMap((demand) =>
    Array.from({ length: demand.holders }, (_, index) => {
      const job = demand.isFixed ? jobOf(demand, demand.users[index]!, random) : randomJob(demand, random);
      return begin(demand, job, 15 * minuteMs + random.float() ** 1.5 * 3.75 * hourMs);
    }),
  );
  const merge = demands.find(({ feature }) => feature === 'merge')!;
  const waiting = Object.entries({ vera: 12, oskar: 4 }).map(([user, minutes]) =>
    begin(merge, plainJob(personNamed(people, user), 'merge'), minutes * minuteMs),
  );
  return [...holders, ...waiting];
}
