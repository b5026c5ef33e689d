import { sha256Hex } from '#crypto';

/** Takes the place of the previous hash in the first record. */
export const chainStart = '0'.repeat(64);

/** The end of a line: `,"hash":"`, 64 hexadecimal digits, `"}`. */
const tail = /,"hash":"([0-9a-f]{64})"\}$/;

/** A line of the usage record, and its hash. */
export interface ChainedLine {
  /** The record as JSON, without a line feed. */
  readonly line: string;
  readonly hash: string;
}

/** A line that a command adds to the usage record. It is the same on every server. */
export interface AddedLine {
  /** The record's number. */
  readonly n: number;
  /** The record as JSON, without a line feed. */
  readonly line: string;
  /** The name of the new file, if the line begins one. */
  readonly file?: string;
}

/**
 * Chains a record to the previous one. `hash`, its last field, is SHA-256 over the previous hash and the record's own
 * JSON without that field. So a record that is changed, removed or added changes all hashes after it.
 *
 * @param previousHash The hash of the previous record; {@link chainStart} for the first.
 * @param record Without `hash`, and not empty: its JSON, or an object that `JSON.stringify` writes in its order of
 * fields.
 */
export function chainRecord(previousHash: string, record: object | string): ChainedLine {
  const text = typeof record === 'string' ? record : JSON.stringify(record);
  const hash = sha256Hex(previousHash + text);
  return { line: `${text.slice(0, -1)},"hash":"${hash}"}`, hash };
}

/**
 * The hash in a line, and the one that it should have after the previous record.
 *
 * @returns Undefined if the line does not end with a hash.
 */
export function hashesOf(
  previousHash: string,
  line: string,
): { readonly found: string; readonly expected: string } | undefined {
  const found = tail.exec(line);
  if (found === null) return undefined;
  return { found: found[1]!, expected: sha256Hex(`${previousHash}${line.slice(0, found.index)}}`) };
}
