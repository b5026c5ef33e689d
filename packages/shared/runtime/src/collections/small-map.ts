const nothing: readonly never[] = [];

/**
 * A map that mostly has one entry or none, in the order of insertion. It holds a single entry itself, because a `Map`
 * takes four times the memory, and allocates a new table whenever it becomes empty. An iteration may miss entries that
 * are added meanwhile.
 */
export class SmallMap<Key extends NonNullable<unknown>, Value> {
  /** The key of the only entry. Undefined if the map is empty, or uses `#many`. */
  #key: Key | undefined;
  #value: Value | undefined;
  /** Holds all entries once a second one is added, until the map is empty again. */
  #many: Map<Key, Value> | undefined;

  get size(): number {
    return this.#key === undefined ? (this.#many?.size ?? 0) : 1;
  }

  /** The value that was added first. */
  get first(): Value | undefined {
    return this.#many === undefined ? this.#value : this.#many.values().next().value;
  }

  has(key: Key): boolean {
    return key === this.#key || this.#many?.has(key) === true;
  }

  get(key: Key): Value | undefined {
    return key === this.#key ? this.#value : this.#many?.get(key);
  }

  set(key: Key, value: Value): void {
    if (this.#many === undefined && (this.#key === undefined || this.#key === key)) {
      this.#key = key;
      this.#value = value;
      return;
    }
    const many = this.#many ?? new Map(this.entries());
    this.clear();
    this.#many = many.set(key, value);
  }

  /** Returns whether the key was there. */
  delete(key: Key): boolean {
    if (key !== this.#key && this.#many?.delete(key) !== true) return false;
    if (!this.#many?.size) this.clear();
    return true;
  }

  clear(): void {
    this.#key = this.#value = this.#many = undefined;
  }

  keys(): Iterable<Key> {
    return this.#many?.keys() ?? (this.#key === undefined ? nothing : [this.#key]);
  }

  values(): Iterable<Value> {
    return this.#many?.values() ?? (this.#key === undefined ? nothing : [this.#value as Value]);
  }

  entries(): Iterable<readonly [Key, Value]> {
    return this.#many ?? (this.#key === undefined ? nothing : [[this.#key, this.#value as Value]]);
  }
}
