import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { type ControlHint, type ErrorCode, type ErrorMessage, errorCodes } from '@lic/protocol';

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
  'No administrator has this secret, or the access has expired. If you were signed in, sign in again. The token of this server is in the file admin.token of its data directory.';

/** The text of `ORIGIN_REFUSED`. */
export function originRefused(origin: string): string {
  return `The web page ${origin} may not do this: add it to \`origins\` in the configuration of the servers.`;
}

const consensusTexts: Readonly<Record<string, string>> = {
  NOT_IN_CONTROL: 'This server is not in control. Ask the one that is.',
  NO_QUORUM: 'Fewer than two servers can reach each other. No new seats are granted, and existing grants are kept.',
  BUSY: 'Too many requests are in flight at this server. Try again shortly.',
  UNKNOWN:
    'Control moved while the request was in flight; it may or may not have been carried out. Repeat it with the same seq.',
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
