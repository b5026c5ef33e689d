import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { cheapestCount, type Request } from './simulated-pool.ts';
import { exponential, judge, logNormal, startMs, type Trial, uniform } from './simulated-year.ts';

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];

/** Generates the requests of one working day, with times from its midnight. */
type Day = () => Request[];

/** Poisson arrivals in office hours, which keep `load` seats busy on average. */
export function desks(random: SeededRandom, load: number, meanMs: number): Day {
  const [people, sigma] = [Math.round(load * uniform(random, 10, 40)), uniform(random, 0.3, 1)];
  return () => {
    const gapMs = meanMs / load / logNormal(random, 0.1);
    const requests: Request[] = [];
    for (let atMs = 8 * hourMs; atMs < 17 * hourMs; atMs += gapMs * exponential(random)) {
      const user = `user${random.between(1, people)}`;
      requests.push({ atMs, holdMs: meanMs * logNormal(random, sigma), user, host: `${user}-desk` });
    }
    return requests;
  };
}

/** A fixed staff, most of whom take a seat in the morning and keep it. Some forget it overnight. */
function staff(random: SeededRandom): Day {
  const [people, presence] = [random.between(10, 80), uniform(random, 0.5, 0.9)];
  return () =>
    Array.from({ length: people }, (_, at) => ({
      atMs: uniform(random, 7, 11) * hourMs,
      holdMs: (random.chance(0.05) ? 20 : uniform(random, 6, 10)) * hourMs,
      user: `user${at}`,
      host: `desk${at}`,
    })).filter(() => random.chance(presence));
}

/** One account starts between three quarters of `jobsMax` and all of them, within a minute to an hour. */
export function batch(random: SeededRandom, jobsMax: number, { hour = 19, jobsPerHost = 1 } = {}): Day {
  const [withinMs, meanMs] = [minuteMs * 60 ** random.float(), uniform(random, 1, 4) * hourMs];
  return () =>
    Array.from({ length: random.between(Math.round(0.75 * jobsMax), jobsMax) }, (_, at) => ({
      atMs: hour * hourMs + withinMs * random.float(),
      holdMs: meanMs * logNormal(random, 0.3),
      user: 'batch',
      host: `node${Math.floor(at / jobsPerHost)}`,
    }));
}

const workloads = {
  desks: (random) => desks(random, uniform(random, 3, 40), uniform(random, 1, 4) * hourMs),
  'short holds': (random) => desks(random, uniform(random, 3, 15), uniform(random, 3, 15) * minuteMs),
  'day-long holds': staff,
  batch: (random) => batch(random, random.between(12, 80)),
  'batch and desks': (random) => {
    const jobs = batch(random, random.between(12, 80), { hour: uniform(random, 8, 20) });
    const people = desks(random, uniform(random, 3, 20), uniform(random, 15, 120) * minuteMs);
    return () => [...jobs(), ...people()];
  },
  'batch, shared hosts': (random) => batch(random, random.between(12, 80), { jobsPerHost: random.between(2, 16) }),
} satisfies Record<string, (random: SeededRandom) => Day>;

/** What a user does who gets no seat. */
const reactions = {
  'give up': () => ({}),
  retry: (random) => ({
    retry: { everyMs: random.between(2 * minuteMs, 30 * minuteMs), forMs: uniform(random, 0.5, 4) * hourMs },
  }),
  queue: () => ({ waits: true }),
} satisfies Record<string, (random: SeededRandom) => Pick<Request, 'waits' | 'retry'>>;

type Workload = keyof typeof workloads;
type Reaction = keyof typeof reactions;

export const scarceCases = (Object.keys(workloads) as Workload[]).flatMap((workload) =>
  (Object.keys(reactions) as Reaction[]).map((reaction) => [workload, reaction] as const),
);

/** The requests of some weeks, from Monday to Friday. */
export function weeksOf(weeks: number, day: Day): Request[] {
  return Array.from({ length: 7 * weeks }, (_, at) => at)
    .filter((at) => at % 7 < 5)
    .flatMap((at) =>
      day().map((one) => ({ ...one, atMs: startMs + at * dayMs + Math.ceil(one.atMs), holdMs: Math.ceil(one.holdMs) })),
    )
    .sort((a, b) => a.atMs - b.atMs);
}

/** Simulates six weeks of a pool with half the seats that it needs, and six more with the advised count. */
export function scarceTrial(workload: Workload, reaction: Reaction, seed: string, target: number): Trial {
  const random = seededRandom(`${workload} ${reaction} ${seed}`);
  const day = workloads[workload](random);
  const period = () => weeksOf(6, () => day().map((one) => Object.assign(one, reactions[reaction](random))));
  const [first, second] = [period(), period()];
  return judge([first, second], Math.round(cheapestCount(first, target) / 2), target);
}

/** The cells of a row in docs/reference/advice.md. */
export function scarceScoreOf(trials: readonly Trial[], target: number): string[] {
  const excess = trials.map(({ advised, cheapest }) => 100 * (advised / cheapest - 1)).sort((a, b) => a - b);
  const median = (excess[(excess.length - 1) >> 1]! + excess[excess.length >> 1]!) / 2;
  const served = trials.map(({ servedPercent }) => servedPercent);
  const inRange = trials.flatMap(({ range, cheapest }) =>
    range ? range.low <= cheapest && cheapest <= range.high : [],
  );
  return [
    `${served.filter((percent) => percent >= target).length} of ${trials.length}`,
    `${(Math.floor(10 * Math.min(...served)) / 10).toFixed(1)}%`,
    `${Math.round(median)}%`,
    `${Math.round(excess.at(-1)!)}%`,
    `${inRange.filter(Boolean).length} of ${inRange.length}`,
  ];
}
