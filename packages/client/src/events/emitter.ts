import type { Logger } from '@lic/interfaces';
import { callBack } from './call-back.ts';

/** An object that emits events. `Events` maps each event's name to the argument of its listeners. */
export interface Listenable<Events> {
  /**
   * Adds a listener, unless it was added before. Listeners are called in the order in which they were added. An unknown
   * name is logged as a warning. If a listener throws or rejects, the error is logged, and the client continues.
   */
  on<Name extends keyof Events>(name: Name, listener: (event: Events[Name]) => void): this;
  /** Removes a listener that was added with `on`. */
  off<Name extends keyof Events>(name: Name, listener: (event: Events[Name]) => void): this;
}

/** Calls listeners. If a listener throws, the error is logged and the others are still called. */
export class Emitter<Events> implements Listenable<Events> {
  /** The listeners by event. The map is created on first use, because most grants have no listener. */
  #listeners: Map<keyof Events, Set<(event: never) => void>> | undefined;
  readonly #logger: Logger;
  readonly #names: ReadonlySet<string>;

  constructor(logger: Logger, names: ReadonlySet<string>) {
    this.#logger = logger;
    this.#names = names;
  }

  on<Name extends keyof Events>(name: Name, listener: (event: Events[Name]) => void): this {
    // A product that listens for a misspelt event would never learn that its seat is gone.
    if (!this.#names.has(String(name)))
      this.#logger.warn('a listener was added for an unknown event', { event: String(name), known: [...this.#names] });
    this.#listeners ??= new Map();
    const listeners = this.#listeners.get(name) ?? new Set();
    listeners.add(listener);
    this.#listeners.set(name, listeners);
    return this;
  }

  off<Name extends keyof Events>(name: Name, listener: (event: Events[Name]) => void): this {
    this.#listeners?.get(name)?.delete(listener);
    return this;
  }

  protected emit<Name extends keyof Events>(name: Name, event: Events[Name]): void {
    const listeners = this.#listeners?.get(name);
    if (listeners === undefined) return;
    for (const listener of [...listeners])
      callBack(this.#logger, `a listener for "${String(name)}"`, () =>
        (listener as (event: Events[Name]) => void)(event),
      );
  }
}
