import type { Frame, Timer } from '@lic/interfaces';
import type { SeededRandom } from '@lic/runtime/internal/virtual';

/** The owner of a send buffer. A frame occupies the buffer until the other side has read it. */
export interface Sender {
  release(byteCount: number): void;
}

/** A frame, or a control signal like TCP's flags. */
export type Item =
  | { readonly kind: 'frame'; readonly frame: Frame; readonly byteCount: number; readonly sender: Sender }
  | { readonly kind: 'open' | 'queued' | 'accepted' | 'refused' | 'ping' | 'pong' | 'end' | 'reset' };

/** A pipe's dependencies on the network. */
export interface PipeWorld {
  readonly nowMs: number;
  readonly random: SeededRandom;
  schedule(delayMs: number, run: () => void): Timer;
  /** Whether the network holds this item back now. */
  isBlocked(from: string, to: string, item: Item): boolean;
  latencyMs(from: string, to: string): number;
}

interface InFlight {
  atMs: number;
  readonly item: Item;
}

/**
 * One direction of one connection. Items keep their order, each has its own latency, and a blocked item holds back all
 * later ones.
 */
export class Pipe {
  readonly from: string;
  readonly to: string;
  /** Set by the receiving end. */
  onItem: (item: Item) => void = () => {};
  readonly #world: PipeWorld;
  #inFlight: InFlight[] = [];
  #timer: Timer | undefined;
  #isCut = false;
  #lagMs = 0;

  readonly #onFrame: (() => void) | undefined;

  /** `onFrame`: called with each frame that arrives. */
  constructor(world: PipeWorld, from: string, to: string, onFrame?: () => void) {
    this.#world = world;
    this.from = from;
    this.to = to;
    this.#onFrame = onFrame;
  }

  /** `leavesInMs`: the time until the sender has finished its current work. */
  push(item: Item, leavesInMs = 0): void {
    if (this.#isCut) return;
    const earliestMs = this.#world.nowMs + leavesInMs + this.#world.latencyMs(this.from, this.to) + this.#lagMs;
    this.#inFlight.push({ atMs: Math.max(earliestMs, this.#inFlight.at(-1)?.atMs ?? 0), item });
    if (this.#inFlight.length === 1) this.#arm();
  }

  /** Checks again whether the direction is blocked. Held items get a new latency. */
  update(): void {
    const earliestMs = this.#world.nowMs + this.#world.latencyMs(this.from, this.to);
    for (const travelling of this.#inFlight) travelling.atMs = Math.max(travelling.atMs, earliestMs);
    this.#arm();
  }

  /** Delays all later items by `byMs`. */
  lag(byMs: number): void {
    this.#lagMs = byMs;
  }

  /** Drops a random tail of the items in flight, as a reset does. */
  dropTail(): void {
    this.#inFlight.length = this.#world.random.between(0, this.#inFlight.length);
    this.#arm();
  }

  /** Silently drops all later items. */
  cut(): void {
    this.#isCut = true;
    this.#inFlight = [];
    this.#timer?.cancel();
  }

  #arm(): void {
    this.#timer?.cancel();
    const first = this.#inFlight[0];
    if (first === undefined || this.#world.isBlocked(this.from, this.to, first.item)) return;
    this.#timer = this.#world.schedule(first.atMs - this.#world.nowMs, () => this.#arrive());
  }

  #arrive(): void {
    const first = this.#inFlight[0] as InFlight;
    const later = this.#inFlight.findIndex(
      ({ atMs, item }) => atMs > first.atMs || this.#world.isBlocked(this.from, this.to, item),
    );
    const arrived = this.#inFlight.splice(0, later === -1 ? this.#inFlight.length : later);
    for (const { item } of arrived) {
      if (this.#isCut) break;
      if (item.kind === 'frame') this.#onFrame?.();
      this.onItem(item);
    }
    this.#arm();
  }
}
