import type { Knowledge, Seat } from './knowledge.ts';

/**
 * Whether the policy may leave a computer no seat, if `others` are taken. A department that is short of its reservation
 * has to yield only to the departments before it. Everybody else yields to all.
 */
export function mayBeReserved(
  computer: string,
  others: readonly Seat[],
  { departments, seatsBought }: Knowledge,
): boolean {
  let kept = 0;
  for (const { computers, reserved } of departments) {
    const missing = reserved - others.filter((seat) => computers.includes(seat.computer)).length;
    if (missing > 0 && computers.includes(computer)) break;
    kept += Math.max(0, missing);
  }
  return kept > 0 && others.length + kept >= seatsBought;
}
