import { errorCode, errorMessage, LicError, type LookupListener, lookupFailureOf, type Runtime } from '@lic/interfaces';
import { type AnswerTimeout, setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import { type Address, formatAddress } from '../address.ts';

/** Limits of a dial. */
export interface DialBounds {
  readonly address: Address;
  readonly runtime: Runtime;
  /** The time until the other machine accepts the connection. Neither limit counts the lookup of its name. */
  readonly dialMsMax: number;
  /** The total time, including handshakes. Default: `dialMsMax`. */
  readonly handshakesMsMax?: number | undefined;
  /** If it aborts, the dial rejects with the signal's reason. */
  readonly signal: AbortSignal | undefined;
  readonly onAccepted?: (() => void) | undefined;
  readonly onLookup?: LookupListener | undefined;
}

/**
 * Runs `dial` until it succeeds, its time is over or the caller gives up. `dial` has to stop and clean up when its
 * signal aborts, to call `accepted` when the connection is accepted, and to report a lookup to `lookingUp`.
 *
 * @throws `DIAL_REFUSED`, `DIAL_TIMEOUT` or `DIAL_FAILED`, naming the address (contract of `Transport`).
 */
export async function dialWithin<Opened>(
  { address, runtime, dialMsMax, handshakesMsMax = dialMsMax, signal, onAccepted, onLookup }: DialBounds,
  dial: (signal: AbortSignal, accepted: () => void, lookingUp: LookupListener) => Promise<Opened>,
): Promise<Opened> {
  const named = formatAddress(address.scheme, address.host, address.port);
  const refusal = (code: string, why: string, cause?: unknown): LicError => {
    const lookup = lookupFailureOf(cause);
    const details = { address: named, ...(lookup && { lookup }) };
    return new LicError(code, `can't connect to ${named}: ${why}`, { retryable: true, cause, details });
  };
  const end = new AbortController();
  const giveUp = (): void => end.abort(signal?.reason);
  const limit = (msMax: number, waitedMs = 0): AnswerTimeout =>
    setAnswerTimeout(
      runtime,
      msMax - waitedMs,
      () => end.abort(refusal('DIAL_TIMEOUT', `no answer within ${msMax} ms`)),
      { keepAlive: false },
    );
  let timer = limit(dialMsMax);
  const accepted = (): void => {
    timer.cancel();
    timer = limit(handshakesMsMax, timer.waitedMs());
    onAccepted?.();
  };
  const lookingUp: LookupListener = (state) => {
    timer.cancel();
    if (state === 'resolved') timer = limit(dialMsMax);
    onLookup?.(state);
  };
  signal?.addEventListener('abort', giveUp);
  try {
    if (signal?.aborted === true) giveUp();
    end.signal.throwIfAborted();
    return await dial(end.signal, accepted, lookingUp);
  } catch (error) {
    if (end.signal.aborted) throw end.signal.reason;
    if (errorCode(error) === 'ECONNREFUSED') throw refusal('DIAL_REFUSED', 'connection refused', error);
    const code = lookupFailureOf(error) === 'resolver-slow' ? 'DIAL_TIMEOUT' : 'DIAL_FAILED';
    throw refusal(code, errorMessage(error) || errorCode(error), error);
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', giveUp);
  }
}
