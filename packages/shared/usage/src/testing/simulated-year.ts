import type { Advice } from '@lic/protocol/api';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { cheapestCount, type Request, reportOn, serve } from './simulated-pool.ts';

export const patterns = ['steady', 'growing', 'bursty', 'month-end'] as const;
type Pattern = (typeof patterns)[number];

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** A Monday. */
export const startMs = Date.UTC(2027, 0, 4);
const halfDays = 182;
const middleMs = startMs + halfDays * dayMs;

export const uniform = (random: SeededRandom, min: number, max: number): number => min + (max - min) * random.float();
export const exponential = (random: SeededRandom): number => -Math.log(1 - random.float());
export const logNormal = (random: SeededRandom, sigma: number): number =>
  Math.exp(sigma * Math.sqrt(2 * exponential(random)) * Math.cos(2 * Math.PI * random.float()) - sigma ** 2 / 2);

/** The demand of a day, relative to a usual one. `strength` is from 0 to 1. */
const factors: Record<Pattern, (day: number, strength: number, random: SeededRandom) => number> = {
  steady: () => 1,
  growing: (day, strength) => (1.2 + 0.6 * strength) ** (day / 365),
  bursty: (_, strength, random) => (random.chance(0.08) ? uniform(random, 1.5, 2 + strength) : 1),
  'month-end': (day, strength) => (new Date(startMs + (day + 4) * dayMs).getUTCDate() <= 4 ? 1.5 + strength : 1),
};

/** Poisson arrivals in office hours, with quiet weekends, and log-normal holds. */
function requestsOf(pattern: Pattern, random: SeededRandom, loadMax: number): Request[] {
  const load = 3 * (loadMax / 3) ** random.float();
  const [meanMs, strength, patience] = [uniform(random, 1, 4) * hourMs, random.float(), random.float()];
  const requests: Request[] = [];
  for (let day = 0; day < 2 * halfDays; day++) {
    const factor = factors[pattern](day, strength, random) * logNormal(random, 0.1) * (day % 7 < 5 ? 1 : 0.05);
    const gapMs = () => Math.ceil((exponential(random) * meanMs) / (load * factor));
    for (let ms = 8 * hourMs + gapMs(); ms < 17 * hourMs; ms += gapMs())
      requests.push({
        atMs: startMs + day * dayMs + ms,
        holdMs: Math.ceil(meanMs * logNormal(random, 0.7)),
        user: `user${random.between(1, Math.round(20 * load))}`,
        host: 'desk',
        waits: random.chance(patience),
      });
  }
  return requests;
}

/** How the advice from one period did in the next. */
export interface Trial {
  readonly advised: number;
  readonly range: Advice['range'];
  /** The lowest count that met the target in hindsight. */
  readonly cheapest: number;
  readonly servedPercent: number;
}

/**
 * Simulates a year of one pool. In the first half it has 0.7 to 2 times the seats that it needs.
 *
 * @param loadMax The most seats that a pool has in use on average, in usual office hours.
 */
export function trial(pattern: Pattern, seed: string, target: number, loadMax = 40): Trial {
  const random = seededRandom(`${pattern} ${seed}`);
  const year = requestsOf(pattern, random, loadMax);
  const [first, second] = [year.filter(({ atMs }) => atMs < middleMs), year.filter(({ atMs }) => atMs >= middleMs)];
  const licensed = Math.round(cheapestCount(first, target) * 0.7 * (2 / 0.7) ** random.float());
  return judge([first, second], licensed, target);
}

/** Serves the first period with the licensed count, and the second with the count that its report advises. */
export function judge([first, second]: readonly [Request[], Request[]], licensed: number, target: number): Trial {
  const { advice } = reportOn(first, licensed, target);
  const advised = advice?.recommended ?? licensed;
  return {
    advised,
    range: advice?.range,
    cheapest: cheapestCount(second, target),
    servedPercent: serve(second, advised),
  };
}

/** The share of the pools that met the target, and by what share their seats exceed the cheapest counts. */
export function scoreOf(trials: readonly Trial[], target: number): { readonly met: number; readonly extra: number } {
  const seats = (name: 'advised' | 'cheapest') => trials.reduce((sum, one) => sum + one[name], 0);
  const met = trials.filter(({ servedPercent }) => servedPercent >= target).length / trials.length;
  return { met, extra: seats('advised') / seats('cheapest') - 1 };
}
