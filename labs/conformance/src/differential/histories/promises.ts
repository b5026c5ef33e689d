// What users are promised, judged by the true time. These checks know nothing of the store's rules, so they test them.
import { day, type Edition, type History, type Outcome, type Step, start } from './history.ts';
import { endOf } from './time-model.ts';

/** A checkout, as somebody with a correct calendar saw it. */
interface Checkout extends Outcome {
  readonly at: number;
  readonly now: number;
  readonly wrongBy: number;
  readonly edition: Edition;
}

/** Says which promise a history has broken, if any. */
export function brokenPromise(history: History, outcomes: ReadonlyMap<number, Outcome>): string | undefined {
  const checkouts = checkoutsOf(history, outcomes);
  for (const [index, checkout] of checkouts.entries()) {
    const past = { ...history, steps: history.steps.slice(0, checkout.at) };
    const promises = Object.entries(judge(past, checkouts.slice(0, index), checkout));
    const [broken] = promises.find(([, isBroken]) => isBroken) ?? [];
    if (broken !== undefined) return `Step ${checkout.at} gave ${checkout.code}, but ${broken}.`;
  }
  return undefined;
}

function checkoutsOf({ steps, editions }: History, outcomes: ReadonlyMap<number, Outcome>): readonly Checkout[] {
  let [now, wrongBy] = [start, 0];
  const renewed = new Set<unknown>();
  return steps.flatMap(([kind, value], at) => {
    if (kind === 'pass' || kind === 'sleep') now += value;
    if (kind === 'clock') wrongBy = value;
    if (kind === 'renew') renewed.add(value);
    const outcome = outcomes.get(at);
    return outcome ? { ...outcome, at, now, wrongBy, edition: editions.at(renewed.has(value) ? -1 : 0)! } : [];
  });
}

/** For each promise, whether the checkout breaks it. */
function judge({ steps, mode }: History, earlier: readonly Checkout[], { code, now, wrongBy, edition }: Checkout) {
  const had = (...kinds: readonly Step[0][]): boolean => steps.some(([kind]) => kinds.includes(kind));
  const wrongClocks = steps.filter(([kind, value]) => kind === 'clock' && value !== 0).length;
  const seats = earlier.filter((one) => one.code === 'seat');
  const [first, last] = [seats[0], earlier.at(-1)];
  const isPaid = edition.days === undefined;
  const isValid = now < endOf(edition, first?.now ?? now);
  const isLockedOut = isValid && wrongBy === 0 && ['EXPIRED', 'CLOCK_SET_BACK'].includes(code);
  const isOneReading = wrongClocks === 1 && !had('renew') && !timePassesUnderWrongClock(steps);
  const hasOneRecord = mode === '777' && !had('full', 'read-only', 'delete', 'damage', 'renew');
  const lastSeatWall = seats.map((seat) => seat.now + seat.wrongBy).at(-1) ?? -Infinity;
  const hasEnded = last?.code === 'EXPIRED' && earlier.every((one) => one.wrongBy === 0) && wrongClocks === 1;
  return {
    'a paid license works without its store': isPaid && code.includes('STORE'),
    'an uncounted license has a seat for everybody': edition.count === 'uncounted' && code === 'NO_SEATS',
    'a license works until its end': isLockedOut && wrongClocks === 0,
    'one wrong reading of the clock does not end a paid license': isLockedOut && isOneReading && isPaid,
    'a trial that began under a clock ahead keeps its days': isLockedOut && isOneReading && (first?.wrongBy ?? 0) > day,
    'a license ends on time': code === 'seat' && !isValid && wrongClocks === 0 && (isPaid || hasOneRecord),
    'a clock behind the last seat revives no license':
      code === 'seat' && hasOneRecord && hasEnded && now + wrongBy < lastSeatWall - 60,
  };
}

function timePassesUnderWrongClock(steps: readonly Step[]): boolean {
  let isWrong = false;
  return steps.some(([kind, value]) => {
    if (kind === 'clock') isWrong = value !== 0;
    return isWrong && (kind === 'pass' || kind === 'sleep');
  });
}
