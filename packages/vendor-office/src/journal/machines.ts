import type { LicenseEntry, MachineEntry, ReleaseEntry } from './entries.ts';
import { keyOf, parentsOf } from './forks.ts';
import type { CustomerHistory } from './journal.ts';

/** One activation of a machine. A machine that is released and activated again has several. */
export interface Machine extends MachineEntry {
  readonly release?: ReleaseEntry | undefined;
}

/** A customer's machines, the oldest first. The order in which git has merged two clones' lines does not matter. */
export function machinesOf(history: CustomerHistory): Machine[] {
  const entries = history.activity ?? [];
  const releases = new Map<string, ReleaseEntry>();
  const machines = new Map(singleSeats(history).map((one) => [one.id, one]));
  for (const entry of entries)
    if (entry.type === 'machine') {
      const { days = 0, wholeUntil } = machines.get(entry.id) ?? {};
      machines.set(entry.id, {
        ...entry,
        days: Math.max(days, entry.days),
        wholeUntil: laterDate(wholeUntil, entry.wholeUntil),
      });
    } else if (entry.type === 'release')
      releases.set(entry.id, { ...entry, heldUntil: laterDate(releases.get(entry.id)?.heldUntil, entry.heldUntil) });
  return [...machines.values()]
    .map((one) => ({ ...one, release: releases.get(one.id) }))
    .sort((a, b) => a.sinceMs - b.sinceMs);
}

/** The last day of a permanent file, where the journal needs a date. */
export const forever = '9999-12-31';

/** The later of two dates. An absent date is earlier than all. */
export function laterDate(a: string | undefined, b: string | undefined): string | undefined {
  return (a ?? '') > (b ?? '') ? a : b;
}

/** The machine entries of single seats that have been given a key. Such a seat keeps its file and takes place 1. */
function singleSeats({ customer, licenses }: CustomerHistory): MachineEntry[] {
  return licenses
    .flatMap((entry) => (entry.reasons.includes('sale') ? parentsOf(entry, licenses) : []))
    .flatMap((seat) => {
      const { at, hostId, trialDays, holdings, ids, lastDay: wholeUntil = forever } = seat;
      if (hostId === undefined || trialDays !== undefined || holdings.length === 0) return [];
      const machine = { id: keyOf(seat), place: 1, sinceMs: Date.parse(at), name: 'first machine', hostId };
      return ids.map((licenseId) => ({ type: 'machine', at, customer, ...machine, licenseId, days: 0, wholeUntil }));
    });
}

/** The number of desktops that a sale allows on a date, or at an instant in UTC. It is 0 for servers. */
export function machinesOn(sale: LicenseEntry['sale'], at: string): number {
  return sale?.later?.findLast(({ from }) => from <= at)?.machines ?? sale?.machines ?? 0;
}
