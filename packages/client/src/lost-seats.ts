import { SmallMap } from '@lic/interfaces';
import type { Holding } from './logic/grants/holding.ts';
import type { GrantEvent } from './logic/outputs.ts';

/** Follows the events of a client's grants, and reports when it begins or ceases to have a lost one. */
export class LostSeats {
  readonly #lost = new SmallMap<Holding, true>();
  #listener: ((isLost: boolean) => void) | undefined;

  listen(listener: (isLost: boolean) => void): void {
    this.#listener = listener;
  }

  note(holding: Holding, { type }: GrantEvent): void {
    const wasLost = this.#lost.size > 0;
    if (type === 'lost') this.#lost.set(holding, true);
    else if (type === 'resumed' || type === 'ended') this.#lost.delete(holding);
    const isLost = this.#lost.size > 0;
    if (isLost !== wasLost) this.#listener?.(isLost);
  }
}
