import { errorMessage } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import type { AnswerDelay } from '@lic/testkit/internal';
import type { ClerkOutcome } from './clerk.ts';
import { Customer } from './customer.ts';
import { productNames } from './model/catalog.ts';
import { SingleSeat } from './single-seat.ts';
import { Tally } from './tally.ts';
import { Vendor } from './vendor.ts';
import type { Habits } from './wishes.ts';

interface PlayOptions {
  readonly habits?: readonly Habits[];
  readonly tally?: Tally;
  readonly months?: number;
  /** Makes the clerks' directories answer late, which must not change the outcome. */
  readonly delay?: AnswerDelay | undefined;
  /** Told of each safe refusal near the limit of ids, which ends that customer's history. Without it, a refusal fails. */
  readonly onRefusal?: (customer: string) => void;
}

/**
 * Plays ten years of one vendor in a directory, and returns the outcome of each clerk. Throws at the first broken rule,
 * with the customer's history.
 */
export async function playTenYears(
  path: string,
  seed: number,
  { habits, tally = new Tally(), months = 120, delay, onRefusal }: PlayOptions = {},
): Promise<ClerkOutcome[]> {
  const random = seededRandom(seed);
  const vendor = new Vendor(path, tally, random.fork('vendor'));
  for (const { directory } of vendor.clerks) {
    delay?.reads(directory, 'journal', 'readFile');
    delay?.writes(directory, 'change');
  }
  // Ten years of monthly orders take ten times as long as the rest, so only every tenth vendor has such a customer.
  const all = habits ?? [seed % 10 === 0 ? 1 : 0.1, 0.1].map((chance) => randomHabits(random, chance));
  const customers = all.map(
    (one, at) => new Customer(`c${at}`, { vendor, random: random.fork(`c${at}`), habits: one, onRefusal }),
  );
  const singleSeat = new SingleSeat(vendor, random.fork('single seat'));
  // If orders come on the same day of each month, an add-on begins just as another one ends.
  const daysLateMax = random.pick([0, 25]);
  const secondFromMonth = random.chance(0.25) ? random.between(72, 108) : Infinity;
  for (let month = 0; month < months; month++) {
    vendor.today = Date.UTC(2027, month, 1 + random.between(0, daysLateMax)) / dayMs;
    if (month % 12 === 9) vendor.publish();
    for (const customer of [...customers.slice(0, month < secondFromMonth ? 1 : 2), singleSeat])
      await customer.playMonth().catch((cause: unknown) => {
        const again = habits ? [] : [`Repeat it with: LIC_SEED=${seed} LIC_RUNS=1 npm test -- ten-years`];
        throw new Error([errorMessage(cause), ...again, ...customer.trace].join('\n'), { cause });
      });
    vendor.pull();
  }
  return vendor.clerks.map(({ outcome }) => outcome);
}

function randomHabits(random: SeededRandom, addOnChance: number): Habits {
  return {
    addOnChance,
    eventChance: addOnChance < 1 ? 0.15 : 0.06,
    refunds: true,
    years: random.pick([1, 1, 3, Infinity, Infinity]),
    products: random.pick([productNames, productNames, ['studio'], ['studio', 'viewer']] as const),
    terms: random.pick([
      ['common'],
      ['year'],
      ['common', 'year', 'any', 'permanent'],
      ['any', 'permanent'],
      ['any'],
    ] as const),
  };
}
