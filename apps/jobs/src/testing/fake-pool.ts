import { EventEmitter } from 'node:events';
import { DenialError, type GrantEvents } from '@lic/client';
import type { SeatClient, SeatGrant } from '../seats/client-seats.ts';

interface Waiting {
  readonly feature: string;
  readonly take: (grant: FakeGrant) => void;
}

/** A grant whose events the test emits. */
class FakeGrant implements SeatGrant {
  readonly version = '12.0';
  readonly count = 1;
  readonly since = new Date(0);
  readonly leaseMs = 10_000;
  readonly id: string;
  readonly feature: string;
  readonly #end: () => void;
  readonly #events = new EventEmitter();
  isHeld = true;

  constructor(id: string, feature: string, end: () => void) {
    this.id = id;
    this.feature = feature;
    this.#end = end;
  }

  on<Name extends keyof GrantEvents>(name: Name, listener: (event: GrantEvents[Name]) => void): this {
    this.#events.on(name, listener);
    return this;
  }

  off<Name extends keyof GrantEvents>(name: Name, listener: (event: GrantEvents[Name]) => void): this {
    this.#events.off(name, listener);
    return this;
  }

  tell<Name extends keyof GrantEvents>(name: Name, event: Omit<GrantEvents[Name], 'type'>): void {
    if (name === 'ended') this.end();
    this.#events.emit(name, { type: name, ...event });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.isHeld) this.tell('ended', { code: 'checkedIn' });
  }

  end(): void {
    if (this.isHeld) this.#end();
    this.isHeld = false;
  }
}

/** A pool of seats in memory, shared by all features, with clients that take seats from it. */
export class FakePool {
  readonly #seats: number;
  readonly #queue = new Set<Waiting>();
  readonly grants: FakeGrant[] = [];
  clientsMade = 0;
  clientsClosed = 0;

  constructor(seats: number) {
    this.#seats = seats;
  }

  get inUse(): number {
    return this.grants.filter(({ isHeld }) => isHeld).length;
  }

  get queued(): number {
    return this.#queue.size;
  }

  client(): SeatClient {
    this.clientsMade++;
    return {
      checkout: (feature, { wait = 0, signal, onQueued } = {}) =>
        new Promise<SeatGrant>((resolve, reject) => {
          if (this.inUse < this.#seats) resolve(this.#grant(feature));
          else if (wait === 0) {
            const message = `All ${this.#seats} seats are in use.`;
            reject(new DenialError({ code: 'NO_SEATS', feature, message, requested: 1 }));
          } else {
            const waiting = { feature, take: resolve };
            this.#queue.add(waiting);
            signal?.addEventListener('abort', () => {
              this.#queue.delete(waiting);
              reject(signal.reason as Error);
            });
            onQueued?.({ position: this.#queue.size });
          }
        }),
      checkoutAll: async (wanted) => wanted.map(({ feature }) => this.#grant(feature)),
      close: async () => {
        this.clientsClosed++;
      },
    };
  }

  #grant(feature: string): FakeGrant {
    const grant = new FakeGrant(`g${this.grants.length + 1}`, feature, () => {
      grant.isHeld = false;
      const [next] = this.#queue;
      if (next === undefined) return;
      this.#queue.delete(next);
      next.take(this.#grant(next.feature));
    });
    this.grants.push(grant);
    return grant;
  }
}
