import type { LeaseUse, Session } from '../state/records.ts';

/** Adds one use of a lease. */
export function addLease(session: Session, leaseMs: number, holdMs: number): void {
  const { leases } = session;
  const at = leaseAt(leases, leaseMs, holdMs);
  if (at >= 0) leases[at]!.users++;
  // Most sessions have one lease, and `push` would allocate room for 17.
  else if (leases.length === 0) session.leases = [{ leaseMs, holdMs, users: 1 }];
  else session.leases = [...leases, { leaseMs, holdMs, users: 1 }];
}

/** Removes one use of a lease. */
export function dropLease({ leases }: Session, leaseMs: number, holdMs: number): void {
  const at = leaseAt(leases, leaseMs, holdMs);
  const use = leases[at]!;
  use.users--;
  if (use.users === 0) leases.splice(at, 1);
}

/** The index of a lease, or -1. This is a plain loop, since `findIndex` would allocate a closure for each grant. */
function leaseAt(leases: readonly LeaseUse[], leaseMs: number, holdMs: number): number {
  for (let at = 0; at < leases.length; at++) {
    const use = leases[at]!;
    if (use.leaseMs === leaseMs && use.holdMs === holdMs) return at;
  }
  return -1;
}
