import type { PeerId, Runtime } from '@lic/interfaces';
import type { Offer } from '../peers/rival-priority.ts';

/** The last meeting with a server of another instance, which has proved its key. */
export interface Sighting {
  readonly instance: string;
  readonly offer: Offer;
  /** Monotonic ms. */
  readonly atMs: number;
}

/** What this server knows of the servers of other instances. It needs neither a leader nor a log. */
export class RivalSightings {
  readonly #runtime: Runtime;
  readonly #last = new Map<PeerId, Sighting>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  note(peer: PeerId, instance: string, offer: Offer): void {
    this.#last.set(peer, { instance, offer, atMs: this.#runtime.monotonic() });
  }

  /** The last meeting with the peer, unless it was before this time, monotonic ms. */
  since(peer: PeerId, sinceMs: number): Sighting | undefined {
    const sighting = this.#last.get(peer);
    return sighting !== undefined && sighting.atMs >= sinceMs ? sighting : undefined;
  }
}
