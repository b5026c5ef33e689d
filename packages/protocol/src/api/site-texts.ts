// The console imports this file, so it must not import a schema.
import type { TriadSummary } from './site.ts';

/** The words for each health of a triad, and whether it grants seats. */
export const triadHealths = {
  healthy: { text: 'In sync', grants: true },
  degraded: { text: 'Degraded', grants: true },
  opening: { text: 'Not open yet', grants: true },
  unlicensed: { text: 'No valid feature', grants: false },
  'no-quorum': { text: 'No quorum', grants: false },
  unreachable: { text: 'Unreachable', grants: false },
  unknown: { text: 'Unknown', grants: false },
} as const satisfies Record<TriadSummary['health'], object>;

/** The first few full features, for people. */
export function fullText({ full, fullCount }: TriadSummary): string {
  const namesMax = 3;
  const named = full.slice(0, namesMax).join(', ');
  return fullCount > namesMax ? `${named} and ${fullCount - namesMax} more` : named;
}

/** The features that lose seats at the next end, for people. */
export function endingText({ feature, count }: NonNullable<TriadSummary['nextEnd']>): string {
  return count > 1 ? `${feature} and ${count - 1} more` : feature;
}
