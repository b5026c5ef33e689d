import { canonicalize, sha256Hex } from '@lic/core';
import type { LicenseEntry } from './entries.ts';

// Git clones don't share the office's lock, so a customer's files form a graph, as commits do.

const keys = new WeakMap<LicenseEntry, string>();

/** Identifies an entry of the journal. Its number does not, because two clones may each have used it. */
export function keyOf(entry: LicenseEntry): string {
  const key = keys.get(entry) ?? sha256Hex(canonicalize(entry)).slice(0, 12);
  keys.set(entry, key);
  return key;
}

/** The entries that one of a customer's files was made from: none for the first, and several for a merge. */
export function parentsOf(entry: LicenseEntry, files: readonly LicenseEntry[]): LicenseEntry[] {
  const { follows, number } = entry;
  const earlier = files.slice(0, files.indexOf(entry));
  // 0.3.0 did not record `follows`. Git keeps the lines of each side together, so the nearest one is the parent.
  if (follows === undefined) return earlier.filter((one) => one.number === number - 1).slice(-1);
  return earlier.filter((one) => follows.includes(keyOf(one)));
}

/** An entry, and all that it was made from. */
export function ancestryOf(entry: LicenseEntry, files: readonly LicenseEntry[]): ReadonlySet<LicenseEntry> {
  const ancestry = new Set([entry]);
  for (const one of ancestry) for (const parent of parentsOf(one, files)) ancestry.add(parent);
  return ancestry;
}

/** The files that no other was made from, the newest last. More than one is a fork. */
export function headsOf(files: readonly LicenseEntry[]): LicenseEntry[] {
  if (files.every(({ number }, at) => number === at + 1)) return files.slice(-1);
  const followed = new Set(files.flatMap((one) => one.follows ?? parentsOf(one, files).map(keyOf)));
  return files
    .filter((one) => !followed.has(keyOf(one)))
    .sort((a, b) => a.number - b.number || (a.at + keyOf(a) < b.at + keyOf(b) ? -1 : 1));
}

/** Whether two clones have each issued a file of this name. The office then has only one of them. */
export function hasTwin(entry: LicenseEntry, files: readonly LicenseEntry[]): boolean {
  return files.some((other) => other !== entry && other.file === entry.file);
}

/** The files whose orders were neither undone nor left out of a merge. */
export function standingOrders(files: readonly LicenseEntry[]): LicenseEntry[] {
  const takenBack = new Set<string>();
  const standing: LicenseEntry[] = [];
  for (const entry of files.toReversed()) {
    if (takenBack.size > 0 && takenBack.has(keyOf(entry))) continue;
    standing.push(entry);
    for (const key of entry.takesBack ?? []) takenBack.add(key);
  }
  return standing.reverse();
}
