import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import type { ErrorCode, ErrorMessage } from '@lic/protocol';
import { type ControlHint, errorCodes } from '@lic/protocol/internal';

/** Makes an `error` message. The table of codes says whether it is retryable. */
export function errorReply(
  code: ErrorCode,
  message: string,
  more: Partial<Pick<ErrorMessage, 'id' | 'reason' | 'control' | 'details'>> = {},
): ErrorMessage {
  return { t: 'error', code, message, retryable: errorCodes[code].retryable, ...more };
}

/** The text of `UNAUTHORIZED`. */
export const wrongToken =
  "The secret is not valid for any administrator, or has expired. If you were signed in, sign in again. Alternatively, use the admin.token file from this server's data directory.";

const consensusTexts: Readonly<Record<string, string>> = {
  NOT_IN_CONTROL: 'This server is not the leader. Send the request to the current leader.',
  NO_QUORUM: 'There is no quorum. New seats cannot be granted, but existing checkouts are kept.',
  BUSY: 'Too many requests are in flight on this server. Try again shortly.',
  UNKNOWN:
    'The leader changed while the request was in flight, so the request may or may not have been executed. Retry the request with the same `seq`.',
};

/** Makes the reply to a request that consensus has refused (codes of `Consensus.propose`). */
export function consensusErrorReply(error: unknown, id: number, control: ControlHint | null): ErrorMessage {
  if (isLicError(error, 'BUSY') && error.details.reason === 'STORE_FULL')
    return errorReply('BUSY', error.message, { id, details: { reason: 'STORE_FULL' } });
  const code = errorCode(error);
  const text = consensusTexts[code];
  if (text !== undefined) {
    return errorReply(code as ErrorCode, text, { id, ...(code === 'NOT_IN_CONTROL' ? { control } : {}) });
  }
  if (isLicError(error, 'REJECTED')) return errorReply('NOT_READY', errorMessage(error), { id });
  return errorReply('INTERNAL', `The request failed: ${errorMessage(error)}`, { id });
}
