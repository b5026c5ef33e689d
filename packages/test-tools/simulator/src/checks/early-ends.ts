import type { EndReason } from '@lic/core';

/**
 * Reasons that end a grant before its lease has run out: a time-out of the license, or the client's side has closed. I3
 * is not promised for them (guarantee I3 Never oversold at clients).
 */
export const earlyEnds: ReadonlySet<string> = new Set<EndReason>(['expired', 'disconnected', 'recovered']);
