// Generates what happens to an activated laptop, its network and its vendor.

import { seededRandom } from '@lic/runtime/internal/virtual';
import type { SeededRandom } from '@lic/testkit';
import { type Login, login } from '../../machine/login.ts';
import type { Bus } from '../laptop.ts';
import { encodedProxy, hosts, proxyAdvice, proxyUrl, type Route, type RouteState } from '../network.ts';

/** What a short program does: a checkout of the feature `cad` or of the add-on `cam`, or another call. */
export type Call = 'cad' | 'cam' | 'features' | 'refresh' | 'activate';

/**
 * What becomes of a program's request. `slow` outlasts a short program, `overlapped` lasts until another program has
 * run, and `killed` until its process is killed. Only `far` and `silent proxy` wait for the client's real timers.
 */
export type Pace = 'quick' | 'slow' | 'overlapped' | 'killed' | 'far' | 'silent proxy';

/** One event. */
export type Step =
  | readonly ['run', process: number, call: Call, pace: Pace]
  | readonly ['together', processes: readonly number[]]
  | readonly ['sleep', process: number, minutes: number]
  | readonly ['pass', minutes: number]
  | readonly ['route', route: Route, state: RouteState]
  | readonly ['service', state: 'up' | 'down']
  | readonly ['dock', number: number, bus: Bus]
  | readonly ['undock' | 'new card' | 'add-on' | 'refund'];

/** A process of the user. */
export interface Process {
  readonly login: Login;
  /** Its variables name a proxy that listens, and don't exempt the service. */
  readonly hasProxy: boolean;
  /** What an error says of the variables if the service gives no answer. */
  readonly advice: string | undefined;
}

/** One user's activation, from the key to the release. */
export interface History {
  readonly processes: readonly Process[];
  readonly host: string;
  /** The option with which the product names a proxy. */
  readonly option: 'activationProxy' | 'proxy' | undefined;
  /** A permanent license for `cad` lies beside the activation. */
  readonly hasOtherLicense: boolean;
  /** The number of the built-in card, and of the disk if it has a serial number. */
  readonly laptop: { readonly card: number; readonly disk: number | undefined };
  /** Who activates, and the steps before that. */
  readonly start: { readonly process: number; readonly steps: readonly Step[] };
  readonly steps: readonly Step[];
}

const numbers = [0, 1, 2, 3];
const [hour, day] = [60, 24 * 60];
/** Multiples of ten minutes, so that the real seconds of a case cross no limit. */
const spans = [10, 30, 50, hour, 2 * hour, 23 * hour, day, day, 3 * day, 22 * day, 29 * day, 35 * day, 35 * day];

function randomProcess({ pick }: SeededRandom): Process {
  const [proxy, refused] = [proxyUrl('variable'), 'http://127.0.0.1:1'];
  const useless = pick([refused, 'socks5://127.0.0.1:3128', 'http://', proxy.replace('http', 'https')]);
  const [hasProxy, variables, advice] = pick<readonly [boolean, Login['variables'], string?]>([
    [false, {}, proxyAdvice],
    [false, { HTTP_PROXY: proxy, ALL_PROXY: proxy, HTTPS_PROXY: '' }, proxyAdvice],
    [false, { HTTPS_PROXY: useless }, useless === refused ? undefined : 'HTTPS_PROXY is ignored: '],
    [
      false,
      { HTTPS_PROXY: proxy, [pick(['NO_PROXY', 'no_proxy'])]: pick(['*', 'a, .Vendor.test', 'vendor.test:443']) },
    ],
    [true, { HTTPS_PROXY: proxy }],
    [true, { https_proxy: encodedProxy, HTTPS_PROXY: refused }],
    [true, { https_proxy: 'not a URL', HTTPS_PROXY: `${proxy}/` }],
    [true, { HTTPS_PROXY: proxy, NO_PROXY: pick(['localhost,127.0.0.1', 'endor.test', 'vendor.test:80']) }],
  ]);
  return { hasProxy, advice, login: login('ann', { ...variables, TZ: pick([undefined, 'Pacific/Auckland']) }) };
}

/** Four processes, one for each language of a mixed team. A start is costly, so each batch replaces only one. */
export function processesOf(batch: number): readonly Process[] {
  return numbers.map((at) => randomProcess(seededRandom(Math.floor((batch + at) / numbers.length)).fork(`${at}`)));
}

/** Generates a history for these processes. */
export function randomActivation(random: SeededRandom, processes: readonly Process[]): History {
  const { pick, chance, between } = random;
  const laptop = { card: between(10, 29), disk: pick([between(10, 29), undefined]) };
  const pass = (): Step => ['pass', pick(spans)];
  const dock = (): Step => ['dock', between(30, 89), pick(['usb', 'thunderbolt'])];
  const run = (): Step => [
    'run',
    pick(numbers),
    pick(['cad', 'cad', 'cad', 'cam', 'cam', 'features', 'features', 'refresh', 'activate']),
    chance(0.01) ? 'killed' : pick(['quick', 'quick', 'quick', 'quick', 'slow', 'overlapped']),
  ];
  const change = (): Step =>
    pick<Step>([
      ['route', 'direct', pick(['open', 'dead'])],
      ['route', pick(['variable', 'variable', 'option']), pick(['open', 'dead', 'refusing'])],
      ['service', pick(['up', 'down'])],
      pick([dock(), ['undock'], ['undock']]),
      ['add-on'],
      pick([['add-on'], ['refund'], [laptop.disk === undefined ? 'undock' : 'new card']]),
    ]);
  const use = (): Step => {
    if (chance(0.1)) return ['together', numbers.slice(between(0, 2))];
    return chance(0.1) ? ['sleep', pick(numbers), pick([2 * hour, 3 * day, 35 * day, 35 * day])] : run();
  };
  const round = (): readonly Step[] => [...(chance(0.7) ? [change()] : []), ...(chance(0.7) ? [pass()] : []), use()];
  const wait: readonly Step[] = [
    ['pass', pick([2 * day, 35 * day])],
    ['run', pick(numbers), 'cad', chance(0.75) ? 'far' : 'silent proxy'],
  ];
  return {
    processes,
    host: chance(0.15) ? hosts.hidden : hosts.known,
    option: pick([undefined, undefined, undefined, undefined, 'activationProxy', 'proxy']),
    hasOtherLicense: chance(0.15),
    laptop,
    start: { process: pick(numbers), steps: Array.from({ length: between(0, 2) }, dock) },
    steps: [...(chance(0.012) ? wait : []), ...Array.from({ length: between(3, 6) }, round).flat()],
  };
}
