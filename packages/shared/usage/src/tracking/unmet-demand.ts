import { entryOf } from '../records/seat-records.ts';
import { assumedMsMax } from './hold-times.ts';
import { firstWhere } from './shortages.ts';

/** A client that asks again this soon after a denial repeats its request, however short the holds are. */
const retryMs = 3_600_000;

/** A request that got no seat immediately. */
export interface Unmet {
  /** The need of its first attempt. */
  readonly need: number;
  /** When its work would have ended, had it been served immediately. */
  readonly endMs: number;
}

type Denied = Unmet & { readonly deniedMs: number };
type Seats = readonly [seats: number, endMs: number];

/** {@link UnmetDemand} as JSON. */
export interface StoredUnmet {
  readonly assumed: readonly Seats[];
  readonly late: readonly (readonly [grant: string, seats: Seats])[];
  readonly denied: readonly (readonly [client: string, requests: readonly Denied[]])[];
}

/**
 * How the use of a pool would differ if it had served every request immediately. A request that was queued or denied
 * gets an assumed hold from its first attempt on. If it is granted later, that grant is left out, or else a backlog
 * would count as demand.
 */
export class UnmetDemand {
  /** The next to end is last. */
  readonly #assumed: Seats[] = [];
  /** Oldest first. */
  readonly #late = new Map<string, Seats>();
  /** A client has several requests only if the queue has shown them to be distinct. */
  readonly #denied: Map<string, Denied[]>;
  #extraSeats = 0;

  constructor({ assumed, late, denied }: StoredUnmet = { assumed: [], late: [], denied: [] }) {
    for (const [seats, endMs] of assumed) this.assume(seats, endMs);
    for (const [grant, [seats, endMs]] of late) this.grantLate(grant, seats, endMs - assumedMsMax);
    this.#denied = new Map(denied.map(([client, requests]) => [client, [...requests]]));
  }

  get isEmpty(): boolean {
    return this.#assumed.length + this.#late.size + this.#denied.size === 0;
  }

  store(atMs: number): StoredUnmet {
    this.tidy(atMs);
    return { assumed: this.#assumed, late: [...this.#late], denied: [...this.#denied] };
  }

  /** Forgets the holds that are over, and the requests that can't be repeated any more. */
  tidy(atMs: number): void {
    this.#expire(atMs);
    for (const [client, requests] of this.#denied) {
      const open = requests.filter((one) => isOpen(one, atMs));
      if (open.length === 0) this.#denied.delete(client);
      else this.#denied.set(client, open);
    }
  }

  /** The seats or tokens that would be in use besides the real ones. It is negative while a backlog is worked off. */
  extraSeats(atMs: number): number {
    this.#expire(atMs);
    return this.#extraSeats;
  }

  assume(seats: number, endMs: number): void {
    const at = firstWhere(this.#assumed, (other) => other[1] < endMs);
    this.#assumed.splice(at, 0, [seats, endMs]);
    this.#extraSeats += seats;
  }

  /** The grant counts again once it has outlasted every assumed hold. */
  grantLate(grant: string, seats: number, atMs: number): void {
    this.endGrant(grant);
    this.#late.set(grant, [seats, atMs + assumedMsMax]);
    this.#extraSeats -= seats;
  }

  endGrant(grant: string): void {
    this.#extraSeats += this.#late.get(grant)?.[0] ?? 0;
    this.#late.delete(grant);
  }

  /** Remembers a request that its client may repeat. */
  deny(client: string, { need, endMs }: Unmet, atMs: number): void {
    entryOf(this.#denied, client, () => []).push({ need, endMs, deniedMs: atMs });
  }

  /** Removes and returns the denied request that a client repeats, if there is one. */
  take(client: string, atMs: number): Unmet | undefined {
    const requests = this.#denied.size === 0 ? undefined : this.#denied.get(client);
    if (requests === undefined) return undefined;
    let request = requests.shift();
    while (request !== undefined && !isOpen(request, atMs)) request = requests.shift();
    if (requests.length === 0) this.#denied.delete(client);
    return request;
  }

  #expire(atMs: number): void {
    while (this.#assumed.length > 0 && this.#assumed.at(-1)![1] <= atMs) this.#extraSeats -= this.#assumed.pop()![0];
    for (const [grant, [, endMs]] of this.#late) {
      if (endMs > atMs) break;
      this.endGrant(grant);
    }
  }
}

const isOpen = ({ endMs, deniedMs }: Denied, atMs: number): boolean => atMs < Math.max(endMs, deniedMs + retryMs);
