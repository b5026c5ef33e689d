/** Figures by name, for comparing two counts. A figure that is absent is 0. */
export class FigureSheet {
  readonly #values = new Map<string, number>();

  /** Adds to the figures below `name`. Null stands for an uncounted number of seats. */
  add(name: string, figures: Readonly<Record<string, number | null | undefined>>): void {
    for (const [field, value = 0] of Object.entries(figures)) {
      const key = `${name}: ${field}`;
      if (value !== 0) this.#values.set(key, (this.#values.get(key) ?? 0) + (value ?? Number.POSITIVE_INFINITY));
    }
  }

  get size(): number {
    return this.#values.size;
  }

  /** The figures that the library has otherwise. It rounds shares of seats to milliseconds, and means to hundredths. */
  differencesTo(library: FigureSheet): readonly string[] {
    return [...new Set([...this.#values.keys(), ...library.#values.keys()])].flatMap((key) => {
      const [own = 0, other = 0] = [this.#values.get(key), library.#values.get(key)];
      const tolerance = /seatMs|heldMs|units/.test(key) ? 0.999 : /mean/.test(key) ? 0.005_1 : 0;
      return own === other || Math.abs(own - other) <= tolerance
        ? []
        : `${key} is ${other}, but the clients count ${own}`;
    });
  }
}
