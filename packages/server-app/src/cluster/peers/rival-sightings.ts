import type { PeerId, Runtime } from '@lic/interfaces';
import type { Offer, RivalPriority } from './rival-priority.ts';

/** A server of another instance, which has proved its key. */
export interface Sighting {
  readonly instance: string;
  /** Only an instance with a leader has one. */
  readonly priority: RivalPriority | undefined;
}

/** Times are monotonic ms. Each is the beginning of a meeting, so the peer has made its offer after it. */
interface Meetings {
  readonly instance: string;
  readonly lastMs: number;
  /** A leader that is busy with another meeting offers no priority, so the last one is kept. */
  readonly led: { readonly priority: RivalPriority; readonly atMs: number } | undefined;
}

/** What this server knows of the servers of other instances. It needs neither a leader nor a log. */
export class RivalSightings {
  readonly #runtime: Runtime;
  readonly #meetings = new Map<PeerId, Meetings>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  /** Notes the offer of a meeting that began at `atMs`. */
  note(peer: PeerId, instance: string, offer: Offer, atMs = this.#runtime.monotonic()): void {
    const before = this.#meetings.get(peer);
    const ledBefore = before?.instance === instance ? before.led : undefined;
    const led = typeof offer === 'string' ? ledBefore : { priority: offer, atMs };
    this.#meetings.set(peer, { instance, lastMs: atMs, led });
  }

  /** A link to the peer has come up, so the peer is in no other instance. */
  noteLink(peer: PeerId): void {
    this.#meetings.delete(peer);
  }

  /** What the peer has shown since this time, monotonic ms. */
  since(peer: PeerId, sinceMs: number): Sighting | undefined {
    const meetings = this.#meetings.get(peer);
    if (meetings === undefined || meetings.lastMs < sinceMs) return undefined;
    const { instance, led } = meetings;
    return { instance, priority: led !== undefined && led.atMs >= sinceMs ? led.priority : undefined };
  }

  /** What the peer has shown last, however long ago. */
  last(peer: PeerId): Sighting | undefined {
    return this.since(peer, Number.NEGATIVE_INFINITY);
  }
}
