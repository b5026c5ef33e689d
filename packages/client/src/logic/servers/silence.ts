import { closeSilenceMs, hurriedSilenceMsMin, sleptSilenceMsMax, staleFactor, staleMsMax } from '../timing.ts';

/** The most pressing reason why the client needs an answer. */
export type Need =
  /** The product is closing the client. */
  | 'close'
  /** The machine has slept, and the seats are about to be reported as lost. */
  | 'sleep'
  /** A checkin waits, as it does when a product quits. */
  | 'checkin'
  /** Another call waits. */
  | 'call'
  /** A lease has run out. */
  | 'lost'
  /** The client only holds seats, and can do without a server for a while. */
  | 'none';

/** What decides how long a connection may be silent. */
export interface SilenceFacts {
  readonly need: Need;
  /** Whether the missing answer is that of a resume. */
  readonly isResuming: boolean;
  /** The server's latest response time, ms. */
  readonly slownessMs: number;
  readonly repeatAfterMs: number;
  readonly controlWaitMs: number;
}

/**
 * How long an answer may take before the server is dialled again, ms (guarantee F4 Finding control). A server that was
 * slow before gets more time. A resume is never hurried: otherwise each repeated resume would overtake the last, and
 * none would succeed.
 */
export function staleAfterMs({ need, isResuming, slownessMs, repeatAfterMs, controlWaitMs }: SilenceFacts): number {
  const slowServerMs = Math.min(staleFactor * slownessMs, staleMsMax);
  const usualMs = Math.max(staleFactor * repeatAfterMs, slowServerMs);
  if (isResuming) return usualMs;
  const hurriedMs = Math.min(usualMs, Math.max(hurriedSilenceMsMin, slowServerMs));
  switch (need) {
    case 'close':
      return Math.min(usualMs, closeSilenceMs);
    case 'sleep':
      return Math.min(hurriedMs, sleptSilenceMsMax);
    case 'checkin':
      return Math.min(hurriedMs, callSilenceMsMax(controlWaitMs));
    case 'call':
      return Math.min(usualMs, callSilenceMsMax(controlWaitMs));
    case 'lost':
    case 'none':
      return usualMs;
  }
}

/** The longest silence that leaves a call half of its wait for a new connection, ms. */
export function callSilenceMsMax(controlWaitMs: number): number {
  return Math.max(hurriedSilenceMsMin, controlWaitMs / 2);
}

/** How long an answer may take before other servers are asked for the leader, ms. */
export function slowAfterMs(facts: SilenceFacts): number {
  const slowServerMs = Math.min(2 * facts.slownessMs, staleMsMax / 2);
  return Math.min(Math.max(facts.repeatAfterMs, slowServerMs), staleAfterMs(facts));
}
