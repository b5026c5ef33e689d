import { chainStart, hashesOf, parseUsageLine } from '@lic/core/internal';

/** The hash before a file's first record and that of its last one. Null if a record does not match its hash. */
export type ChainEnds = { readonly after: string; readonly last: string } | null;

/** Follows the hash chain through the lines of one file. Parses only the first of them. */
export class FileChain {
  #ends: ChainEnds | undefined;

  /** Undefined for a file without lines. */
  get ends(): ChainEnds | undefined {
    return this.#ends;
  }

  take(text: string): void {
    if (this.#ends === null) return;
    const after = this.#ends?.after ?? parseUsageLine(text)?.after ?? chainStart;
    const hashes = hashesOf(this.#ends?.last ?? after, text);
    this.#ends = hashes !== undefined && hashes.found === hashes.expected ? { after, last: hashes.found } : null;
  }
}
