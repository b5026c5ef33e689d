/**
 * The errors that a check of a usage record can find. The codes are stable: scripts and docs/reference/usage-record.md
 * refer to them.
 */
export const usageBreakCodes = {
  EMPTY: 'There are no records.',
  NO_RECORD: 'A line is not a valid usage record. Either the line is corrupted, or the file is not a usage file.',
  CUT: 'The last line of the file is incomplete.',
  BEGINNING_MISSING: 'The first records of the first file are missing. They are needed to verify the hash chain.',
  CHANGED: 'A record does not match its hash.',
  MISSING: 'Records are missing.',
  OUT_OF_ORDER: 'A record is out of order.',
  LICENSE_NOT_VALID: 'A recorded license was not signed by the vendor.',
  SIGNER_UNKNOWN: 'A record was signed with a key that is not listed in the active license.',
  SIGNATURE_NOT_VALID: 'A signature was modified, or was not made with the key named in its record.',
  REWRITTEN: 'Records were modified after a server signed them, and their hashes were recomputed.',
  SIGNATURES_MISSING:
    'The record ends with more unsigned records than servers leave, so its signatures may have been removed.',
  NOT_AS_KNOWN: 'The hash of a record differs from the hash reported by an earlier check.',
  KNOWN_MISSING:
    'A record reported by an earlier check is missing: the log was truncated, or an older file was deleted.',
} as const;

export type UsageBreakCode = keyof typeof usageBreakCodes;

/** The position of a line. */
export interface UsagePosition {
  /** A file's path or a server's address. */
  readonly source: string;
  /** The line number, from 1. */
  readonly line: number;
}

/** The first error in a usage record. */
export interface UsageBreak extends UsagePosition {
  readonly code: UsageBreakCode;
  /** The number of the record that is expected there. */
  readonly record: number;
  /** One sentence for people. */
  readonly message: string;
  readonly expected: string;
  readonly found: string;
  /** The first and the last record that may be wrong, if only a signature shows the error. */
  readonly among?: readonly [first: number, last: number];
}

/** Formats record numbers for a sentence: `record 7`, `records 7 to 9`. */
export const recordsText = (first: number, last: number): string =>
  first === last ? `record ${first}` : `records ${first} to ${last}`;

/** Why records of an unbroken chain count as unsigned. The codes are stable. */
export type UnsignedReason =
  /** No signature covers them. */
  | 'NO_SIGNATURE'
  /** No license names the key of the signature, so anybody may have made it. */
  | 'NO_LICENSE'
  /** The license that names the key was not verified, so anybody may have made both. */
  | 'NO_VENDOR_KEY';
