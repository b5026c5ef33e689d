import type { License } from '../../license/license.ts';
import { licensesInForce } from '../../license/license-set.ts';
import { supersededVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { SupersededLicense } from '../contract/views.ts';
import type { LedgerState } from '../state/ledger-state.ts';

// A superseded license is still validly signed, so only the servers' memory shows that it should not count. It is
// loaded anyway, because that may be the only way back from a faulty successor (guarantee
// M2 Active license).

/**
 * Remembers what the active licenses supersede, and records an incident for each one that was itself superseded. Must
 * be called after licenses have come into force.
 */
export function noteSuperseded(state: LedgerState): void {
  if (state.version < supersededVersion) return;
  const { supersededBy, licenses } = state;
  for (const one of supersededAmong(state, licenses))
    state.events.push({ kind: 'incident', code: 'LICENSE_SUPERSEDED', text: supersededText(one) });
  for (const { id: by, supersedes = [] } of licenses)
    for (const id of supersedes) {
      // Moves it to the end, since the oldest are forgotten first.
      supersededBy.delete(id);
      supersededBy.set(id, by);
    }
  for (const id of supersededBy.keys()) {
    if (supersededBy.size <= ledgerLimits.supersededMax) break;
    if (!licenses.some((license) => license.id === id)) supersededBy.delete(id);
  }
}

/** The licenses of a set that count in it, although a license that was loaded earlier has superseded them. */
export function supersededAmong(
  { supersededBy }: LedgerState,
  licenses: readonly License[],
): readonly SupersededLicense[] {
  return licensesInForce(licenses).flatMap(({ id }) => {
    const by = supersededBy.get(id);
    return by === undefined ? [] : [{ id, by }];
  });
}

/**
 * The text of the notice and of the incident. It is stored in the usage record, so a change needs a new ledger version.
 */
export function supersededText({ id, by }: SupersededLicense): string {
  return `License ${id} is in force, although license ${by} has superseded it.`;
}
