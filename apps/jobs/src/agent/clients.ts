import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import type { SeatClient } from '../seats/client-seats.ts';

/** Idle clients are closed if there are more than this. */
export const idleClientsMax = 32;

/**
 * Keeps one client (one session and connection) per purpose, since the policy applies to the user and purpose of a
 * session.
 */
export class Clients {
  readonly #make: (purpose: Purpose) => SeatClient;
  /** In the order of their last use. */
  readonly #clients = new Map<string, { readonly client: SeatClient; uses: number }>();

  constructor(make: (purpose: Purpose) => SeatClient) {
    this.#make = make;
  }

  /** The client for a purpose. It is in use until {@link Clients.release}. */
  use(purpose: Purpose): SeatClient {
    const key = keyOf(purpose);
    const used = this.#clients.get(key) ?? { client: this.#make(purpose), uses: 0 };
    used.uses++;
    this.#clients.delete(key);
    this.#clients.set(key, used);
    return used.client;
  }

  /** Ends one use of a client. */
  release(purpose: Purpose): void {
    const used = this.#clients.get(keyOf(purpose));
    if (used !== undefined) used.uses--;
    const idle = [...this.#clients].filter(([, { uses }]) => uses === 0);
    for (const [key, { client }] of idle.slice(0, Math.max(0, idle.length - idleClientsMax))) {
      this.#clients.delete(key);
      void client.close();
    }
  }

  /** Closes the clients of all other purposes, which frees their seats. */
  async closeExcept(purposes: readonly Purpose[]): Promise<void> {
    const kept = new Set(purposes.map(keyOf));
    await Promise.all([...this.#clients].filter(([key]) => !kept.has(key)).map(([, { client }]) => client.close()));
  }
}

const keyOf = ({ project, product }: Purpose): string => JSON.stringify([project, product]);
