// Generates what happens to a user with a hosted key, to the vendor's service, and to its hosting.
import type { SeededRandom } from '@lic/testkit';
import { logPath } from '../activation/customer.ts';
import { proxyUrl } from '../activation/network.ts';
import { type Login, login } from '../machine/login.ts';
import type { Place } from './hosted-site.ts';

/** The hosted customers. The user activates the key of `ann`, and that of `job` is in the variable. */
export type Buyer = 'ann' | 'job';

/** The hosted licenses have `cad`, the desktop's key has `cam`, and the trial has `cad` and `sim`. */
export type Feature = 'cad' | 'cam' | 'sim';

/** What the service does with a program's requests. Only `silent` waits for the client's real timers. */
export type Pace = 'quick' | 'slow' | 'silent';

/** One event. */
export type Step =
  | readonly ['checkout', process: number, feature: Feature, pace: Pace]
  | readonly ['together', processes: readonly number[]]
  | readonly ['activate' | 'refresh' | 'deactivate', process: number]
  | readonly ['pass', seconds: number]
  | readonly ['service' | 'hosting', state: 'up' | 'down']
  | readonly ['move', place: Place]
  | readonly ['replace' | 'cancel' | 'renew', buyer: Buyer]
  | readonly ['update the variable' | 'the sales expire']
  | readonly ['begin a move' | 'call the move off', buyer: Buyer];

/** One user's programs. */
export interface History {
  /** The process that has the key in its variable. Undefined if the history does not use it. */
  readonly job: number | undefined;
  /** The process that begins the trial, and activates the desktop's key. */
  readonly user: number;
  readonly hasDesktopKey: boolean;
  /** The trial may have begun before the first key was entered. */
  readonly trial: 'none' | 'unused' | 'begun';
  readonly steps: readonly Step[];
}

/**
 * What the variable contains. A process keeps its variables for many cases, whose keys are not known when it starts, so
 * the reverse proxy puts the real key in its place.
 */
export const keyInVariable = 'V4R1A-8LE7Q-M2XK9-T6WZP-3HNCD';

const numbers = [0, 1, 2, 3];

/** Whether the variables of this process name a proxy. */
export const hasProxy = (process: number): boolean => process % 2 === 1;

/** Four processes, one for each language of a mixed team. A start is costly, so only one has the batch's variables. */
export function hostedLogins(batch: number, vendors: readonly string[]): { job: number; logins: readonly Login[] } {
  const job = batch % numbers.length;
  const keys = Object.fromEntries(vendors.map((vendor) => [`${vendor.toUpperCase()}_LICENSE_KEY`, keyInVariable]));
  const logins = numbers.map((at) =>
    login('ann', {
      LIC_LOG: logPath,
      HTTPS_PROXY: hasProxy(at) ? proxyUrl('variable') : undefined,
      ...(at === job && keys),
    }),
  );
  return { job, logins };
}

const hour = 3600;
/** They end a first pause, a later one, any pause, the hour, and the day. No sum in a history is close to the last two. */
const spans = [12, 12, 30, 330, 2 * hour, 25 * hour, 25 * hour];

/** Generates a history for the processes of {@link hostedLogins}. */
export function randomHosted({ pick, chance, between }: SeededRandom, jobProcess: number): History {
  const job = chance(0.4) ? jobProcess : undefined;
  const hasDesktopKey = chance(0.25);
  const trial = pick(['none', 'none', 'unused', 'begun'] as const);
  // The customers' own server is a fake, which denies no feature.
  const mayMoveOut = chance(0.3);
  const users = numbers.filter((process) => process !== jobProcess);
  const buyer = (): Buyer => (job !== undefined && chance(0.6) ? 'job' : 'ann');
  const feature = (): Feature => {
    if (hasDesktopKey && chance(0.2)) return 'cam';
    return !mayMoveOut && chance(0.2) ? 'sim' : 'cad';
  };
  const checkout = (): Step => [
    'checkout',
    job !== undefined && chance(0.6) ? job : pick(users),
    feature(),
    chance(0.15) ? 'slow' : 'quick',
  ];
  const use = (): Step => {
    if (chance(0.1)) return ['together', users.slice(between(0, 1))];
    return chance(0.12) ? [pick(['activate', 'refresh', 'refresh', 'deactivate']), pick(users)] : checkout();
  };
  const uses = (): readonly Step[] => [...(chance(0.5) ? [['pass', pick(spans)] as const] : []), use()];

  /** A trouble, and what ends it. Some troubles last, so that they overlap. */
  const episode = (): readonly Step[] => {
    const who = buyer();
    const [trouble, remedy] = pick<readonly [Step, Step?]>([
      [
        ['hosting', 'down'],
        ['hosting', 'up'],
      ],
      [
        ['service', 'down'],
        ['service', 'up'],
      ],
      [['move', mayMoveOut ? 'own' : pick(['second', 'hidden'])]],
      [['replace', who], who === 'job' ? ['update the variable'] : ['activate', pick(users)]],
      chance(0.3) ? [['cancel', who]] : [['the sales expire'], ['renew', who]],
    ]);
    const during = Array.from({ length: between(1, 2) }, uses).flat();
    return [trouble, ...during, ...(remedy !== undefined && chance(0.6) ? [remedy, checkout()] : [])];
  };

  const steps: Step[] = job === undefined || chance(0.7) ? [['activate', pick(users)]] : [];
  steps.push(...episode(), ...episode());
  // A desktop's own refresh would wait for a silent service too, and the key in the variable for 30 s.
  if (!hasDesktopKey && chance(0.05))
    steps.push(['pass', pick([330, 25 * hour])], ['checkout', pick(users), 'cad', 'silent']);
  return { job, user: pick(users), hasDesktopKey, trial, steps };
}
