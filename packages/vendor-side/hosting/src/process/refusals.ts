import { type Connection, LicError } from '@lic/interfaces';
import type { ErrorCode } from '@lic/protocol';
import { encodeServerMessage, errorCodes } from '@lic/protocol/internal';

const refusals = {
  // Every cause gets these words, so that a stranger can't tell whether a customer exists.
  access: {
    code: 'ACCESS_REFUSED',
    message: 'These hosted seats require a valid license key. If your key was replaced, activate the new one.',
  },
  connections: {
    code: 'TOO_MANY_CONNECTIONS',
    message:
      'The server for your hosted seats is not accepting more connections right now. Contact your administrator if the problem persists.',
  },
  office: {
    code: 'NOT_READY',
    message: 'The server for your hosted seats is waiting for its license from the vendor. Try again shortly.',
  },
  failed: {
    code: 'NOT_READY',
    message: 'The server for your hosted seats failed. Contact the vendor if the problem persists.',
  },
  elsewhere: {
    code: 'NOT_READY',
    message: 'The server for your hosted seats has just been moved to another machine. Try again shortly.',
  },
  unready: {
    code: 'NOT_READY',
    message:
      "The vendor's hosting service can't start the server for your seats right now. Contact the vendor if the problem persists.",
  },
  stopping: { code: 'NOT_READY', message: 'The server for your hosted seats is stopping. Try again shortly.' },
} as const satisfies Record<string, { readonly code: ErrorCode; readonly message: string }>;

/** Why the process does not hand a connection to a customer's server. */
export type Refusal = keyof typeof refusals;

/** Sends the refusal, and closes the connection. */
export function refuse(connection: Connection, refusal: Refusal): void {
  const { code, message } = refusals[refusal];
  connection.send(encodeServerMessage({ t: 'error', code, message, retryable: errorCodes[code].retryable }));
  connection.close();
}

/** The refusal for a caller that uses HTTP. */
export function refusalError(refusal: Refusal): LicError {
  const { code, message } = refusals[refusal];
  return new LicError(code, message, { retryable: errorCodes[code].retryable });
}
