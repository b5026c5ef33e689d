import type { PersonalKeyView } from '@lic/core';
import { rowsPerStep } from '../admin/paging/search.ts';

/** The personal keys that one answer lists. A caller that knows no pages gets all keys that an older ledger allows. */
export const keysPerPageMax = 10_000;

export interface KeyPage {
  readonly keys: readonly PersonalKeyView[];
  /** The keys of all pages. */
  readonly total: number;
  readonly hasMore: boolean;
}

/** The first keys whose names come after `after`, by name. It never sorts more than two pages in one step. */
export function* keyPage(all: Iterable<PersonalKeyView>, after = ''): Generator<void, KeyPage> {
  const firstOf = (keys: PersonalKeyView[]) => keys.sort((a, b) => (a.name < b.name ? -1 : 1)).slice(0, keysPerPageMax);
  let keys: PersonalKeyView[] = [];
  let total = 0;
  let ahead = 0;
  for (const key of all) {
    if (++total % rowsPerStep === 0) yield;
    if (key.name <= after) continue;
    ahead++;
    if (keys.push(key) === 2 * keysPerPageMax) keys = firstOf(keys);
  }
  return { keys: firstOf(keys), total, hasMore: ahead > keysPerPageMax };
}
