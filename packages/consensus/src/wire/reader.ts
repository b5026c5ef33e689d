import { LicError } from '@lic/interfaces';

/** Largest id or incarnation in bytes. RSA identity keys have to fit. */
export const textBytesMax = 1024;

/** Reads the fields of one frame. Every method throws `BAD_PEER_MESSAGE` if the frame has no such field. */
export class Reader {
  readonly #frame: Buffer;
  #at = 0;

  constructor(frame: Uint8Array) {
    this.#frame = Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength);
  }

  /** Refuses the frame. */
  fail(what: string): never {
    throw new LicError('BAD_PEER_MESSAGE', `A peer's frame can't be read at byte ${this.#at}: ${what}.`);
  }

  byte(): number {
    const value = this.#frame[this.#at];
    if (value === undefined) this.fail('the frame is truncated');
    this.#at += 1;
    return value;
  }

  expectByte(expected: number, name: string): void {
    const value = this.byte();
    if (value !== expected) this.fail(`${name} is ${value}, expected ${expected}`);
  }

  /** A byte that is 0 or 1. */
  flag(): boolean {
    const value = this.byte();
    if (value > 1) this.fail(`a flag is ${value}, expected 0 or 1`);
    return value === 1;
  }

  /** A non-negative safe integer. */
  count(): number {
    let value = 0;
    let scale = 1;
    for (let each = 0; each < 8; each += 1) {
      const byte = this.byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (!Number.isSafeInteger(value)) this.fail('a number above 2^53');
        return value;
      }
      scale *= 128;
    }
    return this.fail('a number of more than 8 bytes');
  }

  /** A 32-bit unsigned integer. */
  word(): number {
    if (this.#at + 4 > this.#frame.length) this.fail('the frame is truncated');
    const value = this.#frame.readUInt32LE(this.#at);
    this.#at += 4;
    return value;
  }

  /** Text of at most {@link textBytesMax} bytes. */
  text(): string {
    const bytes = this.count();
    if (bytes > textBytesMax) this.fail(`a string of ${bytes} bytes, expected at most ${textBytesMax}`);
    if (this.#at + bytes > this.#frame.length) this.fail('the frame is truncated');
    const value = this.#frame.toString('utf8', this.#at, this.#at + bytes);
    this.#at += bytes;
    return value;
  }

  /** Reads a byte string, and returns it as a view of the frame, not a copy. */
  bytes(): Uint8Array {
    const count = this.count();
    if (this.#at + count > this.#frame.length) this.fail('the frame is truncated');
    const value = this.#frame.subarray(this.#at, this.#at + count);
    this.#at += count;
    return value;
  }

  get rest(): number {
    return this.#frame.length - this.#at;
  }

  /** Asserts that no bytes are left. */
  end(): void {
    if (this.rest > 0) this.fail(`${this.rest} bytes too many`);
  }
}
