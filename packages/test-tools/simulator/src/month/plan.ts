import { dayMs } from '@lic/runtime/internal/durations';
import { virtualEpochMs } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { hourMs, minuteMs } from './world/timeline.ts';

/** What a seed decides before its month begins. */
export interface MonthPlan {
  readonly kind: 'triad' | 'single' | 'hosted';
  readonly seats: number;
  readonly paidUntilMs: number;
  /** Whether the hosting process has so many clients that they spread their reconnects. */
  readonly isCrowded: boolean;
  /** Whether people's computers also know the server of another department. */
  readonly hasNeighbor: boolean;
  /** Whether most people and jobs have personal keys. */
  readonly hasPersonalKeys: boolean;
  /** The seats that a policy reserves for each department, often more than are paid. Empty without a policy. */
  readonly reservations: readonly number[];
  /** The beginnings of the episodes, UTC ms. */
  readonly episodesMs: readonly number[];
  /** The time from which a hosted team wants to move to its own servers. */
  readonly movesAtMs: number;
}

/** Any eight seeds in a row have each of these. */
const kinds = ['triad', 'hosted', 'single', 'hosted', 'hosted', 'single', 'hosted', 'hosted'] as const;
/** It shares no factor with the number of kinds, so each kind gets policies. */
const seedsPerPolicy = 7;
const days = 30;
const episodes = 5;

export function planMonth(seed: number, random: SeededRandom): MonthPlan {
  const kind = kinds[seed % kinds.length] ?? 'hosted';
  const isHosted = kind === 'hosted';
  const paidDays = random.chance(0.5) ? random.between(8, 22) : 90;
  const movesOut = isHosted && random.chance(0.25);
  const episodesMs = planEpisodes(random);
  return {
    kind,
    seats: random.between(3, 6),
    paidUntilMs: virtualEpochMs + paidDays * dayMs,
    isCrowded: isHosted && random.chance(0.4),
    hasNeighbor: isHosted && random.chance(0.2),
    hasPersonalKeys: isHosted && random.fork('hasPersonalKeys').chance(0.5),
    reservations: seed % seedsPerPolicy === 0 ? planReservations(random.fork('reservations')) : [],
    episodesMs,
    movesAtMs: (movesOut ? episodesMs.at(-2) : undefined) ?? Infinity,
  };
}

function planReservations(random: SeededRandom): number[] {
  return Array.from({ length: random.between(2, 3) }, () => random.between(1, 3));
}

/** Picks mornings and afternoons of working days. One week is a holiday in half of the months. */
function planEpisodes(random: SeededRandom): number[] {
  const holidayWeek = random.between(0, 7);
  const workingDays = Array.from({ length: days }, (_, day) => day).filter((day) => {
    const isWeekend = [0, 6].includes(new Date(virtualEpochMs + day * dayMs).getUTCDay());
    return !isWeekend && Math.floor(day / 7) !== holidayWeek;
  });
  const hours = new Set<number>();
  while (hours.size < episodes) hours.add(24 * random.pick(workingDays) + random.pick([8, 11, 15]));
  return [...hours]
    .sort((a, b) => a - b)
    .map((hour) => virtualEpochMs + hour * hourMs + random.between(0, 60 * minuteMs));
}
