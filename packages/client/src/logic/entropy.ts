const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** The number of random bytes that the logic needs before a step. No step uses that many. */
export const entropyBytesMin = 256;

/** base64url without padding (RFC 4648, section 5). */
export function base64url(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 3) {
    const [a, b, c] = [bytes[at] as number, bytes[at + 1], bytes[at + 2]];
    text += alphabet[a >> 2];
    text += alphabet[((a & 3) << 4) | ((b ?? 0) >> 4)];
    if (b !== undefined) text += alphabet[((b & 15) << 2) | ((c ?? 0) >> 6)];
    if (c !== undefined) text += alphabet[c & 63];
  }
  return text;
}

/**
 * A buffer of injected random bytes, since the pure logic generates none (docs/internals/architecture.md, Rules that
 * make it testable).
 */
export class Entropy {
  #bytes = new Uint8Array(0);
  #at = 0;

  /** The number of unused bytes. */
  get left(): number {
    return this.#bytes.length - this.#at;
  }

  fill(bytes: Uint8Array): void {
    this.#bytes = new Uint8Array(bytes);
    this.#at = 0;
  }

  /** Generates a 128-bit id for a session or a resume. */
  id(): string {
    return base64url(this.#take(16));
  }

  /** Generates a 32-byte secret for a session. */
  secret(): string {
    return base64url(this.#take(32));
  }

  /** Generates a uniform number from 0 to below 1, in steps of 1/65536, for jitter. */
  fraction(): number {
    const [high, low] = this.#take(2);
    return ((high as number) * 256 + (low as number)) / 65_536;
  }

  #take(count: number): Uint8Array {
    if (this.left < count) throw new RangeError('Out of random bytes: supply at least entropyBytesMin.');
    const taken = this.#bytes.subarray(this.#at, this.#at + count);
    this.#at += count;
    return taken;
  }
}
