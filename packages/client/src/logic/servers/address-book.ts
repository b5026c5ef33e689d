import type { ControlHint } from '@lic/protocol/internal';
import type { Entropy } from '../entropy.ts';
import type { LinkFailure, LinkId, Servers } from '../inputs.ts';
import { callBackoffMsMax, type LogicTiming } from '../timing.ts';

/** Limit for addresses that are learned from servers. Configured addresses don't count. */
export const learnedAddressesMax = 16;

/** A refusal counts as this many failures in a row: the server answered, and is unlikely to change its answer soon. */
const refusedFailures = 5;

/**
 * Limit for doubling the dial timeout. It doubles because, under load, each dial that is abandoned too early adds more
 * load.
 */
const timeoutsMax = 3;
const timeoutCodes: ReadonlySet<string> = new Set(['TIMEOUT', 'DIAL_TIMEOUT']);

/** An address, with the results of dialling it. */
export interface Endpoint {
  readonly address: string;
  /** Whether the product gave the address. Otherwise it was learned from a server. */
  readonly isConfigured: boolean;
  /** The identity key of the server at this address, from the last welcome or from another server. */
  key: string | null;
  /** The address's connection or pending dial. */
  link: LinkId | null;
  /** Consecutive failures. */
  failures: number;
  /** Consecutive dials that timed out, up to {@link timeoutsMax}. Each doubles the next timeout. */
  timeouts: number;
  nextDialMs: number;
  /** When its last backoff ends if a call waits, monotonic ms. */
  callDialMs: number;
  /** The same, but the stagger of a search does not postpone it. */
  parallelDialMs: number;
  /** Whether a parallel search dials its server at this address. */
  isPicked: boolean;
  failure: LinkFailure | null;
  /** Whether something other than a license server has answered the last dial. */
  isStranger: boolean;
  /** Whether a second dial has got a refusal of its access or a stranger's answer, while the first one was silent. */
  hasAnsweredSecond: boolean;
  /** When a dial last failed in the network, monotonic ms; -Infinity if the server was reached since. */
  unreachableMs: number;
  /** When the address was last dialled, monotonic ms. */
  dialledMs: number;
  /** When the address last got a second dial beside a silent one, monotonic ms. */
  secondDialledMs: number;
  /** When the machine accepted the last dial, monotonic ms; null if it has not. */
  acceptedMs: number | null;
  /** Whether to dial without waiting for other dials, because the server was named as leader or its link is dead. */
  isUrgent: boolean;
  /** The time from the last successful dial to its welcome, ms; Infinity before the first. */
  roundTripMs: number;
  /** Whether the server asked to be avoided. */
  isAvoided: boolean;
}

/** When to dial the addresses that are not urgent. */
export interface DialSchedule {
  /** Monotonic ms. */
  readonly fromMs: number;
  /** The minimum time between two dials of an address that failed, ms. */
  readonly redialMs: number;
  /** The longest time between two dials of an address, ms. */
  readonly redialMsMax: number;
  /** Whether a call waits, which shortens the backoff of each address. Other pauses still apply. */
  readonly isCallWaiting: boolean;
  /** Whether the picked addresses wait only for their own backoff. */
  readonly isParallel: boolean;
}

export interface AddressBookParts extends Servers {
  readonly timing: LogicTiming;
  readonly entropy: Entropy;
}

/** The known addresses, and which to dial when. */
export class AddressBook {
  #endpoints: Endpoint[] = [];
  #schemes: ReadonlySet<string> = new Set();
  readonly #timing: LogicTiming;
  readonly #entropy: Entropy;

  constructor({ addresses, schemes, timing, entropy }: AddressBookParts) {
    this.#timing = timing;
    this.#entropy = entropy;
    this.replace({ addresses, schemes });
  }

  /** Forgets all addresses, and begins with these. */
  replace({ addresses, schemes }: Servers): void {
    this.#endpoints = addresses.map((address) => newEndpoint(address, true));
    this.#schemes = new Set(schemes);
  }

  /** The address of a connection or dial. */
  of(link: LinkId | null): Endpoint | undefined {
    return link === null ? undefined : this.#endpoints.find((endpoint) => endpoint.link === link);
  }

  /** The last failure of each address that has no connection. */
  failures(): { readonly address: string; readonly code: string; readonly message: string }[] {
    return this.#endpoints.flatMap(({ address, failure }) => (failure === null ? [] : [{ address, ...failure }]));
  }

  /** The addresses that have accepted their last dial, whose handshake is pending or has timed out. */
  stalled(isOpen: (link: LinkId) => boolean): readonly string[] {
    const isUnanswered = ({ link, failure, hasAnsweredSecond, dialledMs, secondDialledMs }: Endpoint): boolean => {
      if (link === null) return failure !== null && timeoutCodes.has(failure.code);
      // Until it is slow enough for a second dial, a handshake may be about to be refused like the one before it.
      const mayBeRefused = failure !== null && !isNetworkFailure(failure) && secondDialledMs < dialledMs;
      return !isOpen(link) && !hasAnsweredSecond && !mayBeRefused;
    };
    return this.#endpoints
      .filter((endpoint) => endpoint.acceptedMs !== null && !endpoint.isStranger && isUnanswered(endpoint))
      .map(({ address }) => address);
  }

  /** Since when a dial to every address has failed, monotonic ms. */
  get unreachableSinceMs(): number {
    return Math.min(...this.#endpoints.map(({ unreachableMs }) => unreachableMs));
  }

  /** Whether strangers have answered at all addresses, apart from those that have a connection from before. */
  areAllStrangers(isOpen: (link: LinkId) => boolean): boolean {
    const dialled = this.#endpoints.filter(({ link }) => link === null || !isOpen(link));
    return dialled.length > 0 && dialled.every(({ isStranger }) => isStranger);
  }

  get all(): readonly string[] {
    return this.#endpoints.map(({ address }) => address);
  }

  /** Whether every address failed with `code`. */
  haveAllFailedWith(code: string): boolean {
    return this.#endpoints.every(({ failure }) => failure?.code === code);
  }

  /**
   * Schedules all addresses one after the other: by round trip, then in the configured order, with servers that ask to
   * be avoided last. An address whose connection has just ended comes after the others, and keeps its backoff time if
   * that is later.
   */
  stagger(nowMs: number): void {
    const waiting = this.#endpoints.filter(({ link, nextDialMs }) => link === null && nextDialMs <= nowMs);
    const isFailed = ({ failures }: Endpoint): number => (failures > 0 ? 1 : 0);
    waiting.sort((one, other) => isFailed(one) - isFailed(other) || byPreference(one, other));
    for (const [order, endpoint] of waiting.entries()) {
      endpoint.nextDialMs = nowMs + order * this.#timing.staggerMs;
      endpoint.callDialMs = endpoint.nextDialMs;
    }
  }

  /**
   * After a failed dial, moves up the addresses that wait for their first dial, so that a bad address does not delay
   * them.
   */
  #moveUp(nowMs: number): void {
    const waiting = this.#endpoints.filter(
      ({ link, failures, nextDialMs }) => link === null && failures === 0 && nextDialMs > nowMs,
    );
    const soonestMs = Math.min(...waiting.map(({ nextDialMs }) => nextDialMs));
    for (const endpoint of waiting) endpoint.nextDialMs -= soonestMs - nowMs;
  }

  /** Prepares for a new call, which earlier failures must neither delay nor fail. */
  resetBackoff(nowMs: number): void {
    for (const endpoint of this.#endpoints) {
      if (endpoint.link !== null || endpoint.failures <= 1) continue;
      endpoint.failures = 1;
      endpoint.nextDialMs = Math.min(endpoint.nextDialMs, nowMs + this.#timing.redialMsMin);
      if (endpoint.failure !== null && !isNetworkFailure(endpoint.failure)) endpoint.failure = null;
    }
  }

  /** The next address to dial, if one is due. */
  due(nowMs: number, schedule: DialSchedule): Endpoint | undefined {
    const next = this.#next(schedule);
    return next !== undefined && dialMs(next, schedule) <= nowMs ? next : undefined;
  }

  nextDialMs(schedule: DialSchedule): number {
    const next = this.#next(schedule);
    return next === undefined ? Infinity : dialMs(next, schedule);
  }

  #next(schedule: DialSchedule): Endpoint | undefined {
    let next: Endpoint | undefined;
    for (const endpoint of this.#endpoints) {
      if (next !== undefined && !isSooner(endpoint, next, schedule)) continue;
      if (this.#isWanted(endpoint)) next = endpoint;
    }
    return next;
  }

  /** Adds addresses learned from servers. */
  learn(servers: readonly ControlHint[]): void {
    for (const { key, addresses } of servers) {
      if (this.#endpoints.some((endpoint) => endpoint.key === key)) continue;
      const known = this.#endpoints.find((endpoint) => addresses.includes(endpoint.address));
      if (known !== undefined) {
        known.key ??= key;
        continue;
      }
      const address = addresses.find((text) => this.#schemes.has(text.slice(0, text.indexOf(':'))));
      if (address === undefined) continue;
      this.#makeRoom();
      this.#endpoints.push({ ...newEndpoint(address, false), key });
    }
  }

  /**
   * Picks one address for each of the servers that a welcome from `own` lists. An address that the welcome does not
   * list may be any server's, so it counts as a server of its own.
   */
  pick(own: Endpoint, servers: readonly ControlHint[]): void {
    const seen = new Set<string>();
    for (const endpoint of new Set([own, ...this.#endpoints])) {
      const { key, address } = endpoint;
      const server = key ?? servers.find(({ addresses }) => addresses.includes(address))?.key ?? address;
      endpoint.isPicked = seen.size < servers.length && !seen.has(server);
      seen.add(server);
    }
  }

  /** When the pending dial of this server began, monotonic ms; Infinity if there is none or the last one failed. */
  diallingSinceMs(key: string): number {
    const endpoint = this.#endpoints.find((one) => one.key === key && one.link !== null && one.failure === null);
    return endpoint?.dialledMs ?? Infinity;
  }

  /** Dials this server immediately, unless the last two dials failed. */
  dialSoon(key: string, nowMs: number): void {
    for (const endpoint of this.#endpoints) {
      if (endpoint.key !== key || endpoint.failures > 1) continue;
      endpoint.nextDialMs = Math.min(endpoint.nextDialMs, nowMs);
      endpoint.isUrgent = true;
    }
  }

  /** Records a failure. The backoff before the next dial doubles each time, with a jitter of ±50 %. */
  backOff(endpoint: Endpoint, failure: LinkFailure, nowMs: number): void {
    const { redialMsMin, redialMsMax } = this.#timing;
    if (!isNetworkFailure(failure)) endpoint.failures = Math.max(endpoint.failures, refusedFailures);
    const backoffMs = Math.min(redialMsMax, redialMsMin * 2 ** Math.min(endpoint.failures, 20));
    endpoint.link = null;
    // Leader hints from before the failure are outdated.
    endpoint.isUrgent = false;
    endpoint.failure = failure;
    endpoint.timeouts = timeoutCodes.has(failure.code) ? Math.min(endpoint.timeouts + 1, timeoutsMax) : 0;
    endpoint.failures += 1;
    const jitter = 0.5 + this.#entropy.fraction();
    endpoint.nextDialMs = nowMs + backoffMs * jitter;
    endpoint.callDialMs = nowMs + Math.min(backoffMs, callBackoffMsMax) * jitter;
    endpoint.parallelDialMs = endpoint.callDialMs;
    this.#moveUp(nowMs);
  }

  /** Whether an address needs a dial: not if its server is connected, or has a working address given by the product. */
  #isWanted(endpoint: Endpoint): boolean {
    if (endpoint.link !== null) return false;
    if (endpoint.key === null) return true;
    for (const other of this.#endpoints) {
      if (other === endpoint || other.key !== endpoint.key) continue;
      if (other.link !== null || (other.isConfigured && !endpoint.isConfigured && other.failure === null)) return false;
    }
    return true;
  }

  #makeRoom(): void {
    const learned = this.#endpoints.filter((endpoint) => !endpoint.isConfigured);
    if (learned.length < learnedAddressesMax) return;
    const oldest = learned.find((endpoint) => endpoint.link === null);
    if (oldest !== undefined) this.#endpoints.splice(this.#endpoints.indexOf(oldest), 1);
  }
}

const newEndpoint = (address: string, isConfigured: boolean): Endpoint => ({
  address,
  isConfigured,
  key: null,
  link: null,
  failures: 0,
  timeouts: 0,
  nextDialMs: -Infinity,
  failure: null,
  isStranger: false,
  hasAnsweredSecond: false,
  unreachableMs: -Infinity,
  dialledMs: -Infinity,
  secondDialledMs: -Infinity,
  acceptedMs: null,
  isUrgent: false,
  roundTripMs: Infinity,
  isAvoided: false,
  callDialMs: Infinity,
  parallelDialMs: -Infinity,
  isPicked: false,
});

function dialMs(endpoint: Endpoint, schedule: DialSchedule): number {
  const { isUrgent, nextDialMs, callDialMs, failures, dialledMs } = endpoint;
  const latestMs = schedule.redialMsMax === Infinity ? Infinity : dialledMs + schedule.redialMsMax;
  const dueMs = schedule.isCallWaiting && failures > 1 ? Math.min(nextDialMs, callDialMs) : nextDialMs;
  if (schedule.isParallel && endpoint.isPicked) return Math.min(dueMs, endpoint.parallelDialMs, latestMs);
  if (isUrgent) return Math.min(dueMs, latestMs);
  const restedMs = failures > 0 ? dialledMs + schedule.redialMs : -Infinity;
  return Math.min(Math.max(dueMs, schedule.fromMs, restedMs), latestMs);
}

/** Whether `one` is dialled before `than`. If both wait for other dials, the address that was due first wins. */
function isSooner(one: Endpoint, than: Endpoint, schedule: DialSchedule): boolean {
  const [oneMs, thanMs] = [dialMs(one, schedule), dialMs(than, schedule)];
  return oneMs < thanMs || (oneMs === thanMs && one.nextDialMs < than.nextDialMs);
}

/** A comparison for sorting: servers to be avoided last, then by round trip. */
export function byPreference(
  one: Pick<Endpoint, 'isAvoided' | 'roundTripMs'>,
  other: Pick<Endpoint, 'isAvoided' | 'roundTripMs'>,
): number {
  if (one.isAvoided !== other.isAvoided) return one.isAvoided ? 1 : -1;
  if (one.roundTripMs === other.roundTripMs) return 0;
  return one.roundTripMs < other.roundTripMs ? -1 : 1;
}

const networkFailures: ReadonlySet<string> = new Set([
  'DIAL_REFUSED',
  'DIAL_FAILED',
  'DIAL_TIMEOUT',
  'TIMEOUT',
  'DISCONNECTED',
]);

/** Whether the network failed, not the server. */
export const isNetworkFailure = ({ code }: LinkFailure): boolean => networkFailures.has(code);
