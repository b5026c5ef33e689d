import type { SeededRandom } from '@lic/testkit';
import type { Login } from '../machine/login.ts';
import { type Disk, type DiskState, disks } from '../machine/machine.ts';

/** Times are minutes since the license was issued. */
export const day = 1440;

/**
 * When a history begins. Each step of the clock is a multiple of {@link tick}, so no time is within five minutes of a
 * limit, and the real seconds that a case takes decide nothing.
 */
export const start = 10 * day + 565;
const tick = 70;

/** About so many days. */
export const days = (count: number): number => Math.round((count * day) / tick) * tick;

/** One edition of the license. */
export interface Edition {
  readonly count: number | 'uncounted';
  readonly expiresOnDay?: number;
  readonly days?: number;
  readonly graceDays?: number;
}

/** What happens next. A checkout starts its program if necessary, and a checkin returns the program's oldest seat. */
export type Step =
  | readonly ['checkout' | 'checkin' | 'quit' | 'kill', program: number]
  /** The program's file is replaced by the last edition. */
  | readonly ['renew', program: number]
  /** After a sleep, each process stays stopped until its next step. */
  | readonly ['pass' | 'sleep', minutes: number]
  | readonly ['clock', wrongByMinutes: number]
  | readonly [DiskState | 'delete' | 'damage', disk: Disk];

/** The life of one license on one machine. */
export interface History {
  readonly logins: readonly Login[];
  readonly editions: readonly Edition[];
  /** The mode of the machine's store directory, if there is one. */
  readonly mode?: '777' | '755' | '1777' | undefined;
  readonly steps: readonly Step[];
}

/** The result of a checkout. */
export interface Outcome {
  /** `seat`, or the error's code. */
  readonly code: string;
  readonly expiresAt?: number | undefined;
  /** How many seats the program then holds, if the checkout has reached a decision. */
  readonly held?: number | undefined;
}

/** The codes of a checkout that has renewed the program's other seats. */
export const decisions: readonly string[] = ['seat', 'NO_SEATS', 'EXPIRED'];

/** Programs 0 and 2 share a process. */
export const processOf = (program: number): number => program % 2;

/** Generates a history. Each one has only some kinds of trouble, so that it goes deep into those. */
export function randomHistory(random: SeededRandom, logins: readonly Login[]): History {
  const { pick, chance, between } = random;
  const program = () => between(0, 2);
  const use = (one = program()): Step[] => [['checkout', one], ...(chance(0.4) ? [['quit', one] as const] : [])];
  const wrongClock = (): Step => ['clock', days(pick([0.4, -0.4, 3, -3, 20, -20, 365, 365, -365, 3650]))];
  const troubles: (() => Step[])[] = [
    () => [['pass', days(pick([0.3, 2, 6, 12, 25, 400]))], ...use()],
    () => [wrongClock(), ...use(), ['clock', 0], ...use()],
    () => [chance(0.6) ? wrongClock() : ['clock', 0], ...use()],
    () => [['sleep', pick([tick, 8 * tick])], ...use()],
    () => [[pick(['full', 'full', 'read-only', 'ok']), pick(disks)], ...use()],
    () => [[pick(['delete', 'damage']), pick(disks)], ...use()],
    () => [['renew', program()], ...use()],
  ];
  const moves = [use, (): Step[] => [[pick(['checkin', 'quit']), program()]], ...troubles.filter(() => chance(0.45))];
  const steps = Array.from({ length: between(4, 9) }, () => pick(moves)()).flat();
  // A kill costs the start of a process.
  if (chance(0.02)) steps.splice(between(2, steps.length), 0, ['kill', program()]);
  const mode = pick([undefined, undefined, '777', '777', '777', '755', '1777'] as const);
  return { logins, editions: randomEditions(random), mode, steps: [...steps, ...use()] };
}

function randomEditions({ pick, chance }: SeededRandom): readonly Edition[] {
  const count = pick([1, 1, 2, 3, 'uncounted'] as const);
  const grace = chance(0.2) ? { graceDays: 3 } : {};
  const end = pick([{ days: 10 }, { days: 30 }, { days: 30, expiresOnDay: 25 }, ...[5, 15, 40, 360].map(untilDay)]);
  const renewal = { count: pick([count, count, 4]), ...pick([{}, untilDay(380), untilDay(800)]) };
  return [chance(0.15) ? { count } : { count, ...end, ...grace }, renewal];
}

const untilDay = (expiresOnDay: number) => ({ expiresOnDay });
