import type { SeatEvent } from './held-seats.ts';

/** Passes seat events to one listener. Events are buffered until a listener is set. */
export class SeatEvents {
  #buffered: SeatEvent[] = [];
  #listener: (event: SeatEvent) => void = (event) => void this.#buffered.push(event);

  emit(event: SeatEvent): void {
    this.#listener(event);
  }

  /** Reports events to `listener`, in place of the previous one. */
  listen(listener: (event: SeatEvent) => void): void {
    this.#listener = listener;
    for (const event of this.#buffered.splice(0)) listener(event);
  }
}
