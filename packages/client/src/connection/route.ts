import type { Access } from '@lic/core/internal';
import type { LicError, Runtime, Timer } from '@lic/interfaces';
import { SmallMap } from '@lic/runtime/internal/collections';
import type { Holding } from '../logic/grants/holding.ts';
import type { Servers } from '../logic/inputs.ts';
import type { GrantEvent } from '../logic/outputs.ts';

/** Where a client's servers are. */
export interface Destination {
  readonly addresses: readonly string[];
  /** What each hello proves. Undefined for a customer's own servers. */
  readonly access: Access | undefined;
}

/** A client whose servers may move, as those of a hosted key do. */
export interface Redirectable {
  /** Dials these addresses from now on. A working connection is kept, and pending calls and held seats follow. */
  redirect(destination: Destination): void;
  /** Sets the function that is called every second while a seat is lost. The old servers may be dead or silent. */
  pollWhileLost(poll: () => void): void;
  /** Sets the function that words a checkin's `NO_SERVER`. A product calls `checkin` on the grant, past any source. */
  explainCheckins(explain: (outage: LicError) => LicError): void;
}

/** How often a client with a lost seat lets its owner look whether the servers have moved, ms. */
const lostPollMs = 1_000;

export interface RouteParts {
  readonly runtime: Runtime;
  /** The URL schemes of the client's transports. */
  readonly schemes: readonly string[];
  onMove(servers: Servers): void;
}

/** Where the servers of one client are. Whoever keeps the record of hosted seats changes that. */
export class Route implements Redirectable {
  readonly #parts: RouteParts;
  readonly #lost = new SmallMap<Holding, true>();
  #destination: Destination;
  #poll: (() => void) | undefined;
  /** Set while a seat is lost. A close ends all grants, and so cancels it. */
  #pollTimer: Timer | undefined;
  #explain = (outage: LicError): LicError => outage;

  constructor(first: Destination, parts: RouteParts) {
    this.#destination = first;
    this.#parts = parts;
  }

  get access(): Destination['access'] {
    return this.#destination.access;
  }

  get servers(): Servers {
    const { addresses, access } = this.#destination;
    // A hosted server's own addresses may be outdated. Without schemes, the logic learns none.
    if (access) return { addresses, schemes: [], kind: 'hosted' };
    return { addresses, schemes: this.#parts.schemes, kind: 'own' };
  }

  redirect(destination: Destination): void {
    const before = JSON.stringify(this.servers);
    this.#destination = destination;
    if (JSON.stringify(this.servers) !== before) this.#parts.onMove(this.servers);
  }

  pollWhileLost(poll: () => void): void {
    this.#poll = poll;
  }

  explainCheckins(explain: (outage: LicError) => LicError): void {
    this.#explain = explain;
  }

  /** Words the `NO_SERVER` of a checkin. */
  explainCheckin(outage: LicError): LicError {
    return this.#explain(outage);
  }

  /** Begins to poll when the first seat is lost, and stops when the last one has resumed or ended. */
  noteGrantEvent(holding: Holding, { type }: GrantEvent): void {
    if (type === 'lost') {
      this.#lost.set(holding, true);
      if (this.#pollTimer === undefined) this.#pollNow();
    } else if (type === 'resumed' || type === 'ended') {
      this.#lost.delete(holding);
      if (this.#lost.size > 0) return;
      this.#pollTimer?.cancel();
      this.#pollTimer = undefined;
    }
  }

  #pollNow(): void {
    if (this.#poll === undefined) return;
    this.#pollTimer = this.#parts.runtime.setTimer(lostPollMs, () => this.#pollNow(), { keepAlive: false });
    this.#poll();
  }
}
