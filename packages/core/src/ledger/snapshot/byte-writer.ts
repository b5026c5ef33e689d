import type { FieldStream } from '../state/field-stream.ts';

/** The limit of interned names in a snapshot. Further names are written out each time. */
export const dictionaryNamesMax = 16_384;

const encoder = new TextEncoder();

/** Collects the bytes of one block. Names are interned over all blocks of the same writer. */
export class ByteWriter implements FieldStream {
  #bytes: Uint8Array;
  #length = 0;
  readonly #names = new Map<string, number>();

  constructor(capacityBytes: number) {
    this.#bytes = new Uint8Array(capacityBytes);
  }

  get length(): number {
    return this.#length;
  }

  byte(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  /** Writes an unsigned varint: seven bits per byte, the lowest first. */
  uint(value: number): number {
    this.#reserve(8);
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
    this.#bytes[this.#length++] = rest;
    return value;
  }

  /** Writes 0 and the text for a new name, or the 1-based number of a known one. */
  name(value: string): string {
    const number = this.#names.get(value);
    this.uint(number ?? 0);
    if (number !== undefined) return value;
    this.text(value);
    if (this.#names.size < dictionaryNamesMax) this.#names.set(value, this.#names.size + 1);
    return value;
  }

  /** Writes a string's length in UTF-8 bytes, and then those bytes. */
  text(value: string): string {
    // A UTF-16 unit becomes at most three bytes. The length prefix is not known yet, so the text is written after the
    // longest possible prefix and then moved.
    this.#reserve(8 + 3 * value.length);
    const { written } = encoder.encodeInto(value, this.#bytes.subarray(this.#length + 8));
    const from = this.#length + 8;
    this.uint(written);
    this.#bytes.copyWithin(this.#length, from, from + written);
    this.#length += written;
    return value;
  }

  /** Returns a copy of the block with a four-byte little-endian length prefix, and empties the writer. */
  take(): Uint8Array {
    const block = new Uint8Array(4 + this.#length);
    new DataView(block.buffer).setUint32(0, this.#length, true);
    block.set(this.#bytes.subarray(0, this.#length), 4);
    this.#length = 0;
    return block;
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#bytes.length) return;
    const grown = new Uint8Array(2 * (this.#length + bytes));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}
