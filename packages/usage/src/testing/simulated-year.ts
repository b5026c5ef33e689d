import { type SeededRandom, seededRandom } from '@lic/testkit';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import { advise } from '../renewal/advise.ts';

export const patterns = ['steady', 'growing', 'bursty', 'month-end'] as const;
type Pattern = (typeof patterns)[number];

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** A Monday. */
const startMs = Date.UTC(2027, 0, 4);
const halfDays = 182;
const middleMs = startMs + halfDays * dayMs;

interface Request {
  readonly atMs: number;
  readonly holdMs: number;
  readonly user: string;
  /** Otherwise the user is denied, and does without. */
  readonly waits: boolean;
}

const uniform = (random: SeededRandom, min: number, max: number): number => min + (max - min) * random.float();
const exponential = (random: SeededRandom): number => -Math.log(1 - random.float());
const logNormal = (random: SeededRandom, sigma: number): number =>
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
        waits: random.chance(patience),
      });
  }
  return requests;
}

type Listener = (
  kind: 'granted' | 'ended' | 'queued' | 'denied',
  request: Request,
  atMs: number,
  inUse: number,
) => void;

/**
 * Serves requests from a pool, and returns the percentage that got a seat at once. It shares neither code nor assumptions
 * with the model: delayed work ends later, and denied work is lost.
 */
function serve(requests: readonly Request[], seats: number, listen?: Listener): number {
  /** The next to end is last. */
  const held: { readonly request: Request; readonly endMs: number }[] = [];
  const queue: Request[] = [];
  const grant = (request: Request, atMs: number): void => {
    const endMs = atMs + request.holdMs;
    held.splice(held.findLastIndex((one) => one.endMs > endMs) + 1, 0, { request, endMs });
    listen?.('granted', request, atMs, held.length);
  };
  let short = 0;
  for (const request of requests) {
    while (held.length > 0 && held.at(-1)!.endMs <= request.atMs) {
      const ended = held.pop()!;
      listen?.('ended', ended.request, ended.endMs, held.length);
      if (queue.length > 0) grant(queue.shift()!, ended.endMs);
    }
    if (held.length < seats) grant(request, request.atMs);
    else {
      short++;
      if (request.waits) queue.push(request);
      listen?.(request.waits ? 'queued' : 'denied', request, request.atMs, held.length);
    }
  }
  return 100 - (100 * short) / requests.length;
}

function cheapestCount(requests: readonly Request[], target: number): number {
  let [low, high] = [1, 256];
  while (low < high) {
    const seats = Math.floor((low + high) / 2);
    if (serve(requests, seats) >= target) high = seats;
    else low = seats + 1;
  }
  return low;
}

function advisedCount(requests: readonly Request[], seats: number, target: number): number {
  const report = new CapacityReport({ nowMs: 0, target });
  let n = 0;
  serve(requests, seats, (kind, request, atMs, inUse) => {
    const [id, at, { user }] = [String(request.atMs), new Date(atMs).toISOString(), request];
    const common = { n: ++n, at, feature: 'cad', version: '1', count: 1, user, host: 'desk' };
    const record: UnchainedRecord =
      kind === 'queued'
        ? { kind, place: id, until: at, ...common }
        : kind === 'denied'
          ? { kind, code: 'NO_SEATS', ...common }
          : kind === 'ended'
            ? { kind, grant: id, seats, inUse, since: at, reason: 'checkedIn', ...common }
            : { kind, grant: id, seats, inUse, ...common, ...(atMs > request.atMs && { place: id }) };
    report.take(record);
  });
  return advise(report.end()).features?.[0]?.advice?.recommended ?? seats;
}

/** How the advice from the first half of a year did in the second half. */
export interface Trial {
  readonly advised: number;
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
  const advised = advisedCount(first, licensed, target);
  return { advised, cheapest: cheapestCount(second, target), servedPercent: serve(second, advised) };
}

/** The share of the pools that met the target, and by what share their seats exceed the cheapest counts. */
export function scoreOf(trials: readonly Trial[], target: number): { readonly met: number; readonly extra: number } {
  const seats = (name: 'advised' | 'cheapest') => trials.reduce((sum, one) => sum + one[name], 0);
  const met = trials.filter(({ servedPercent }) => servedPercent >= target).length / trials.length;
  return { met, extra: seats('advised') / seats('cheapest') - 1 };
}
