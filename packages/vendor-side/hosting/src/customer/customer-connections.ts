import type { Connection, Runtime, Timer } from '@lic/interfaces';
import type { ClientRoom, ConnectionPurpose } from './client-room.ts';

/** The limits for the connections of personal keys that were removed or replaced, or have expired. */
export const endedKeyLimits = {
  /** Their number, besides one for each session of the customer, since running seats go on. */
  connectionsMax: 256,
  /** How often open connections are searched for keys that have expired. */
  reviewEveryMs: 60_000,
} as const;

interface CustomerConnectionsParts {
  readonly runtime: Pick<Runtime, 'setTimer'>;
  readonly room: Pick<ClientRoom, 'admitsConnection' | 'connected' | 'disconnected'>;
  readonly isValid: (personalKey: string) => boolean;
  readonly sessions: () => number;
  /** Called when `isEmpty` may have changed. */
  readonly onChange: () => void;
}

/**
 * The open connections of a customer's server. Those of ended personal keys are kept apart: they take no room from the
 * others, and don't keep the server awake.
 */
export class CustomerConnections {
  readonly #parts: CustomerConnectionsParts;
  /** The connections that take room, with their personal keys. */
  readonly #counted = new Map<Connection, string | undefined>();
  /** The connections of ended keys, oldest first. */
  readonly #ended = new Map<Connection, string>();
  #nextReview: Timer | undefined;

  constructor(parts: CustomerConnectionsParts) {
    this.#parts = parts;
  }

  /** Whether no connection keeps the server awake. */
  get isEmpty(): boolean {
    return this.#counted.size === 0;
  }

  /** A personal key gets none of the administrators' spare connections, whatever its client says. */
  hasRoomFor(purpose: ConnectionPurpose, personalKey: string | undefined): boolean {
    const { room, isValid } = this.#parts;
    if (personalKey === undefined) return room.admitsConnection(purpose);
    return !isValid(personalKey) || room.admitsConnection('seats');
  }

  add(connection: Connection, personalKey: string | undefined): void {
    if (personalKey === undefined || this.#parts.isValid(personalKey)) this.#count(connection, personalKey);
    else this.#addEnded(connection, personalKey);
    connection.onClose(() => {
      this.#ended.delete(connection);
      this.#uncount(connection);
    });
  }

  /** Sets the connections apart whose keys have ended since they were opened. */
  review(): void {
    for (const [connection, personalKey] of this.#counted) {
      if (personalKey === undefined) continue;
      if (this.#parts.isValid(personalKey)) {
        this.#reviewLater();
      } else {
        this.#uncount(connection);
        this.#addEnded(connection, personalKey);
      }
    }
  }

  stop(): void {
    this.#nextReview?.cancel();
  }

  #reviewLater(): void {
    this.#nextReview ??= this.#parts.runtime.setTimer(endedKeyLimits.reviewEveryMs, () => {
      this.#nextReview = undefined;
      this.review();
    });
  }

  #count(connection: Connection, personalKey: string | undefined): void {
    this.#counted.set(connection, personalKey);
    this.#parts.room.connected();
    this.#parts.onChange();
    if (personalKey !== undefined) this.#reviewLater();
  }

  #uncount(connection: Connection): void {
    if (!this.#counted.delete(connection)) return;
    this.#parts.room.disconnected();
    this.#parts.onChange();
  }

  /** Beyond the limit, the key with the most connections loses its oldest. So a flood does not reach other keys. */
  #addEnded(connection: Connection, personalKey: string): void {
    const isFull = this.#ended.size >= endedKeyLimits.connectionsMax + this.#parts.sessions();
    const displaced = isFull ? this.#oldestOfBusiestKey() : undefined;
    this.#ended.set(connection, personalKey);
    if (displaced === undefined) return;
    this.#ended.delete(displaced);
    displaced.close();
  }

  #oldestOfBusiestKey(): Connection | undefined {
    const byKey = new Map<string, Connection[]>();
    let busiest: readonly Connection[] = [];
    for (const [connection, key] of this.#ended) {
      const connections = byKey.get(key) ?? [];
      connections.push(connection);
      byKey.set(key, connections);
      if (connections.length > busiest.length) busiest = connections;
    }
    return busiest[0];
  }
}
