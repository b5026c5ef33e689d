import type { FieldStream } from './field-stream.ts';

/** The size of the buffer of 32-bit words. Most records fit into it. */
const wordsMax = 256;
/** About a millisecond's work. It is even, so that no word is split. */
const unitsPerStep = 65_536;

/**
 * Hashes one record into 128 bits: four 32-bit lanes process the same words with different constants (MurmurHash3's
 * rounds), and are mixed at the end. It is not cryptographic: it detects accidental divergence, not tampering (I9).
 * Allocates nothing.
 */
export class RecordHash implements FieldStream {
  lane0 = 0;
  lane1 = 0;
  lane2 = 0;
  lane3 = 0;
  /** Words are buffered, so that one loop hashes them all without storing the lanes in between. */
  readonly #words = new Int32Array(wordsMax);
  #buffered = 0;
  #hashed = 0;

  begin(): void {
    this.lane0 = 0x2bd1e995;
    this.lane1 = 0x1b873593;
    this.lane2 = 0x38b34ae5;
    this.lane3 = 0x239b961b;
    this.#buffered = 0;
    this.#hashed = 0;
  }

  uint(value: number): number {
    if (this.#buffered + 2 > wordsMax) this.#flush();
    // Both halves are always hashed. Omitting one for small values could give two sequences of numbers the same words.
    this.#words[this.#buffered] = value;
    this.#words[this.#buffered + 1] = value / 0x1_0000_0000;
    this.#buffered += 2;
    return value;
  }

  name(value: string): string {
    return this.text(value);
  }

  text(value: string): string {
    this.#word(value.length);
    this.#units(value, 0, value.length);
    return value;
  }

  /** Like `text`, in steps, for a text of megabytes. */
  *textInSteps(value: string): Generator<void, void> {
    this.#word(value.length);
    for (let from = 0; from < value.length; from += unitsPerStep) {
      this.#units(value, from, Math.min(value.length, from + unitsPerStep));
      yield;
    }
  }

  #word(value: number): void {
    if (this.#buffered === wordsMax) this.#flush();
    this.#words[this.#buffered++] = value;
  }

  /** Adds the UTF-16 units from `from` to `end`, two in a word. */
  #units(value: string, from: number, end: number): void {
    const words = this.#words;
    let at = this.#buffered;
    for (let i = from; i < end; i += 2) {
      if (at === wordsMax) {
        this.#buffered = at;
        this.#flush();
        at = 0;
      }
      words[at++] = value.charCodeAt(i) | (i + 1 < end ? value.charCodeAt(i + 1) << 16 : 0);
    }
    this.#buffered = at;
  }

  end(): void {
    this.#flush();
    const sum = (this.lane0 + this.lane1 + this.lane2 + this.lane3) | 0;
    this.lane0 = finish(this.lane0 ^ this.#hashed ^ Math.imul(sum, 0x85ebca6b));
    this.lane1 = finish(this.lane1 ^ this.lane0);
    this.lane2 = finish(this.lane2 ^ this.lane1);
    this.lane3 = finish(this.lane3 ^ this.lane2);
  }

  /** Hashes the collected words. */
  #flush(): void {
    const words = this.#words;
    const buffered = this.#buffered;
    let { lane0, lane1, lane2, lane3 } = this;
    for (let at = 0; at < buffered; at++) {
      const word = words[at]!;
      lane0 = mixRound(lane0 ^ mixRound(word, 0x9e3779b1, 15), 0x85ebca77, 13);
      lane1 = mixRound(lane1 ^ mixRound(word, 0x239b961b, 16), 0xc2b2ae3d, 17);
      lane2 = mixRound(lane2 ^ mixRound(word, 0xab0e9789, 17), 0x27d4eb2f, 19);
      lane3 = mixRound(lane3 ^ mixRound(word, 0xa1e38b93, 18), 0x165667b1, 11);
    }
    this.lane0 = lane0;
    this.lane1 = lane1;
    this.lane2 = lane2;
    this.lane3 = lane3;
    this.#buffered = 0;
    this.#hashed = (this.#hashed + buffered) | 0;
  }
}

/** The lane-wise sum of the hashes of a set of records. Addition and subtraction are exact and independent of order. */
export class MultisetHash {
  #sum0 = 0;
  #sum1 = 0;
  #sum2 = 0;
  #sum3 = 0;

  add(hash: RecordHash): void {
    this.#sum0 = (this.#sum0 + hash.lane0) | 0;
    this.#sum1 = (this.#sum1 + hash.lane1) | 0;
    this.#sum2 = (this.#sum2 + hash.lane2) | 0;
    this.#sum3 = (this.#sum3 + hash.lane3) | 0;
  }

  subtract(hash: RecordHash): void {
    this.#sum0 = (this.#sum0 - hash.lane0) | 0;
    this.#sum1 = (this.#sum1 - hash.lane1) | 0;
    this.#sum2 = (this.#sum2 - hash.lane2) | 0;
    this.#sum3 = (this.#sum3 - hash.lane3) | 0;
  }

  /** Returns the sum plus `hash` as 32 lower-case hexadecimal digits, and leaves the sum unchanged. */
  hexWith(hash: RecordHash): string {
    return (
      hex(this.#sum0 + hash.lane0) +
      hex(this.#sum1 + hash.lane1) +
      hex(this.#sum2 + hash.lane2) +
      hex(this.#sum3 + hash.lane3)
    );
  }
}

function mixRound(value: number, factor: number, bits: number): number {
  const product = Math.imul(value, factor);
  // A constant is added, so that words of zeros are not lost on a lane that is zero.
  return (((product << bits) | (product >>> (32 - bits))) + 0x52dce729) | 0;
}

function finish(value: number): number {
  let mixed = value;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}

function hex(lane: number): string {
  return (lane >>> 0).toString(16).padStart(8, '0');
}
