import type { CloseReason } from '@lic/interfaces';

/**
 * Close code of a page that aborts a connection, since it can't reset one. From the range of RFC 6455 (7.4.2) for
 * applications.
 */
export const abortCode = 4999;

/** Codes of a normal end (RFC 6455, 7.4.1): done, going away, and no code. */
const orderlyCodes: ReadonlySet<number> = new Set([1000, 1001, 1005]);
/** The lowest close code that applications may define. */
const applicationCodeMin = 3000;

/** Converts the other side's close code to a reason. 1006 is an end without a closing handshake. */
export function endByCode(code: number, remote: string): CloseReason {
  const isOrderly = orderlyCodes.has(code) || (code >= applicationCodeMin && code !== abortCode);
  return isOrderly
    ? { kind: 'orderly', message: `${remote} closed the connection` }
    : { kind: 'reset', message: `the connection to ${remote} was lost (WebSocket code ${code})` };
}
