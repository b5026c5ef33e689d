const integerBytesMax = 8;

/** Writes whole numbers with seven bits in each byte, lowest first. The lowest bit is the sign. */
export class VarintWriter {
  #bytes = new Uint8Array(0);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  put(value: number): void {
    if (this.#length + integerBytesMax > this.#bytes.length) {
      const bytes = new Uint8Array(2 * this.#length + 8 * integerBytesMax);
      bytes.set(this.#bytes);
      this.#bytes = bytes;
    }
    let rest = 2 * Math.min(Math.round(Math.abs(value)), 2 ** 51) + (value < 0 ? 1 : 0);
    for (; rest >= 128; rest = Math.floor(rest / 128)) this.#bytes[this.#length++] = 128 + (rest % 128);
    this.#bytes[this.#length++] = rest;
  }

  end(): Uint8Array {
    return this.#bytes.slice(0, this.#length);
  }
}

/** Reads what a {@link VarintWriter} wrote. */
export class VarintReader {
  readonly #bytes: Uint8Array;
  #at: number;

  constructor(bytes: Uint8Array, at = 0) {
    this.#bytes = bytes;
    this.#at = at;
  }

  get isDone(): boolean {
    return this.#at >= this.#bytes.length;
  }

  next(): number {
    const first = this.#bytes[this.#at++]!;
    let value = (first & 127) >> 1;
    for (let byte = first, scale = 64; byte >= 128; scale *= 128) {
      byte = this.#bytes[this.#at++]!;
      value += (byte & 127) * scale;
    }
    return first & 1 ? 0 - value : value;
  }
}
