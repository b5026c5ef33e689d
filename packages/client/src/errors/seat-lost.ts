import type { EndReason } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';

/** The reason of a grant's aborted `signal`. Recognize it with {@link isSeatLost}. */
export class SeatLostError extends LicError {
  /** `lost` if the lease has expired, or else the code of the grant's `ended` event, such as `revoked`. */
  declare readonly code: EndReason | 'lost';
  /** The grant's event. A `lost` grant may still resume. */
  readonly type: 'lost' | 'ended';
  /** The explanation for the user, if the `ended` event has one. */
  readonly note: string | undefined;

  /** Creates the error for a grant of `feature` that has this `end`, or is only lost. */
  constructor(feature: string, end: { readonly code: EndReason; readonly note?: string } | null) {
    const code = end?.code ?? 'lost';
    const why = end?.note ? `${code}: ${end.note}` : code;
    const message = end ? `The checkout of "${feature}" ended (${why}).` : `The seat for "${feature}" was lost.`;
    super(code, message, { retryable: end === null || isAccident(end.code), details: { feature, reason: code } });
    this.name = 'SeatLostError';
    this.type = end ? 'ended' : 'lost';
    this.note = end?.note;
  }
}

const accidents: ReadonlySet<EndReason> = new Set(['reclaimed', 'disconnected', 'sessionEnded', 'recovered']);

/** Whether nobody meant to end a grant, so that its seat may be taken again. */
export function isAccident(code: EndReason): boolean {
  return accidents.has(code);
}

const endCodes: ReadonlySet<string> = new Set(['GRANT_ENDED', 'BORROW_OVER', 'BORROW_RETURNED']);

/**
 * Tests whether work has failed because its seat was lost or has ended.
 *
 * That is true of a {@link SeatLostError}, of `GRANT_ENDED`, and of the reason of an open borrow's `signal`. It is also
 * true of an error that one of these has caused, such as the `AbortError` of Node's own functions.
 */
export function isSeatLost(error: unknown): boolean {
  const seen = new Set<unknown>();
  for (let one = error; typeof one === 'object' && one !== null && !seen.has(one); one = Reflect.get(one, 'cause')) {
    if (isLicError(one) && (one.name === 'SeatLostError' || endCodes.has(one.code))) return true;
    seen.add(one);
  }
  return false;
}
