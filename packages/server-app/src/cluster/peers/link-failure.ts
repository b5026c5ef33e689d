import { errorCode, errorMessage, isLicError, lookupFailureOf } from '@lic/interfaces';

/**
 * Why a dial gave no link. Reasons that prove that the peer runs come first.
 * - `too-old`: the peer runs a release that this one does not support.
 * - `certificate`: this server does not accept the peer's certificate.
 * - `handshake`: one of the two servers refuses the other. `Refusals` has the details.
 * - `wrong-server`: the address leads to another server of the triad, or back to this one.
 * - `silent`: the connection is accepted, and then nothing arrives.
 * - `name`: the peer's name has no address.
 * - `refused`: the connection was refused.
 * - `timeout`: the connection is neither accepted nor refused.
 */
const reasons = [
  'too-old',
  'certificate',
  'handshake',
  'wrong-server',
  'silent',
  'name',
  'refused',
  'timeout',
  'other',
] as const;

export type LinkFailureReason = (typeof reasons)[number];

/** A failed attempt to connect to one address of a peer. */
export interface LinkFailure {
  readonly reason: LinkFailureReason;
  readonly address: string;
  /** The message of the underlying error. */
  readonly detail: string;
}

/** How far a failed dial has come. */
export interface DialProgress {
  /** The other machine has accepted the connection. */
  isAccepted: boolean;
  /** The transport is connected, and the servers' own handshake has begun. */
  isConnected: boolean;
  /** The dialler's own time limit has ended the dial. */
  readonly isLate?: boolean;
}

/** OpenSSL's and Node's codes for a certificate that fails the verification. */
const certificateCode = /CERT|^UNABLE_TO_|^(INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_EXCEEDED)$/;

/** Classifies the error of a dial. */
export function linkFailureOf(error: unknown, address: string, progress: DialProgress): LinkFailure {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error;
  return { reason: reasonOf(error, cause, progress), address, detail: errorMessage(cause) || errorCode(cause) };
}

function reasonOf(error: unknown, cause: unknown, progress: DialProgress): LinkFailureReason {
  const code = errorCode(error);
  if (code === 'HANDSHAKE_TIMEOUT') return 'silent';
  if (isLicError(error, 'WRONG_KEY') && error.details.isKnown === true) return 'wrong-server';
  if (code === 'PEER_TOO_OLD') return 'too-old';
  if (progress.isConnected) return code === 'HANDSHAKE_CLOSED' ? 'other' : 'handshake';
  if (lookupFailureOf(error) !== undefined) return 'name';
  if (code === 'DIAL_REFUSED') return 'refused';
  if (code === 'DIAL_TIMEOUT' || progress.isLate) return progress.isAccepted ? 'silent' : 'timeout';
  return certificateCode.test(errorCode(cause)) ? 'certificate' : 'other';
}

/** The failure that explains most, among the last failures of a peer's addresses. */
export function mostTelling(failures: readonly LinkFailure[]): LinkFailure | undefined {
  return failures.toSorted((a, b) => reasons.indexOf(a.reason) - reasons.indexOf(b.reason))[0];
}

const networkFailures: ReadonlySet<string> = new Set<LinkFailureReason>(['refused', 'timeout', 'other']);

/** Whether a stopped server or a broken network causes such a failure. A newer server may report other reasons. */
export function isNetworkFailure(reason: string | undefined): boolean {
  return reason !== undefined && networkFailures.has(reason);
}
