import type { Ledger } from '@lic/core';
import type { Runtime } from '@lic/interfaces';
import { type Notice, notice } from '@lic/protocol';
import { hostedClientsMax } from '@lic/vendor/internal/hosting';
import { seatsSold } from './customer-size.ts';

/** How many clients one customer's server has room for. */
export const roomLimits = {
  clientsMin: 2_000,
  /** Clients also wait in queues, share seats, and leave dead connections behind. */
  clientsPerSeat: 2,
  /** Further connections, which only administration commands get. */
  administrationConnections: 64,
  /** The part of the limit from which the administrator is warned. */
  warningShare: 0.9,
  /** How long the notice mentions a refusal. */
  refusalShownMs: 86_400_000,
} as const;

/** What a connection is for, by its client's own word. A false word harms only that client's customer. */
export type ConnectionPurpose = 'seats' | 'administration';

/** Limits the sessions and the connections of one customer by the seats that it has bought. */
export class ClientRoom {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  readonly #ledger: () => Pick<Ledger, 'summary' | 'pools'>;
  #connections = 0;
  #refusedAtMs = Number.NEGATIVE_INFINITY;

  constructor(runtime: Pick<Runtime, 'monotonic'>, ledger: () => Pick<Ledger, 'summary' | 'pools'>) {
    this.#runtime = runtime;
    this.#ledger = ledger;
  }

  get clientsMax(): number {
    const { clientsMin, clientsPerSeat } = roomLimits;
    const bySeats = clientsPerSeat * seatsSold(this.#ledger().pools());
    return Math.min(Math.max(clientsMin, bySeats), hostedClientsMax);
  }

  get #sessions(): number {
    return this.#ledger().summary().sessions;
  }

  connected(): void {
    this.#connections++;
  }

  disconnected(): void {
    this.#connections--;
  }

  /** Whether one more session fits. A refusal causes a notice. */
  admitsSession(): boolean {
    return this.#admits(this.#sessions, this.clientsMax);
  }

  /** Whether one more connection fits. A refusal causes a notice. */
  admitsConnection(purpose: ConnectionPurpose): boolean {
    const spare = purpose === 'administration' ? roomLimits.administrationConnections : 0;
    // After a reduction, all holders must still be able to return.
    return this.#admits(this.#connections, Math.max(this.clientsMax, this.#sessions) + spare);
  }

  notices(): readonly Notice[] {
    const { clientsMax } = this;
    const clients = Math.max(this.#sessions, this.#connections);
    const use = `These hosted seats allow at most ${clientsMax} clients at a time, and currently have ${clients} connected.`;
    if (this.#runtime.monotonic() < this.#refusedAtMs + roomLimits.refusalShownMs)
      return [notice('TOO_MANY_CLIENTS', `A client was rejected in the last 24 hours. ${use}`)];
    return clients >= roomLimits.warningShare * clientsMax ? [notice('TOO_MANY_CLIENTS', use)] : [];
  }

  #admits(count: number, limit: number): boolean {
    if (count < limit) return true;
    this.#refusedAtMs = this.#runtime.monotonic();
    return false;
  }
}
