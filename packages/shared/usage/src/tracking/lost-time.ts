/**
 * A sum of the time that dates show, but that is not use: outages and steps, less the time in which license time stood
 * still. Borrowed seats count through an outage, so they have a sum of their own.
 */
export interface LostTime {
  readonly seatsMs: number;
  readonly borrowsMs: number;
}

export const noLostTime: LostTime = { seatsMs: 0, borrowsMs: 0 };

export const addLost = (a: LostTime, b: LostTime): LostTime => ({
  seatsMs: a.seatsMs + b.seatsMs,
  borrowsMs: a.borrowsMs + b.borrowsMs,
});

export const lostMsOf = (lost: LostTime, isBorrow: boolean): number => (isBorrow ? lost.borrowsMs : lost.seatsMs);

/** Marks a record with the sum at its time, so that its end can tell how much was lost in between. */
export function stamped<Record extends object>(
  record: Record,
  lostMs: number,
): Record & { readonly lostAtMs?: number } {
  return lostMs === 0 ? record : { ...record, lostAtMs: lostMs };
}
