import type { FeatureUse } from '@lic/protocol/api';
import type { TimeSpan } from '../records/selection.ts';

/** The parts of a period in which a feature was licensed, each with its count; null if uncounted. */
export function licensedSpans({ counts }: FeatureUse, toMs: number): (TimeSpan & { readonly count: number | null })[] {
  const starts = counts.map(({ from }) => Date.parse(from));
  return counts
    .map(({ licensed: count }, at) => ({ count, fromMs: starts[at]!, toMs: starts[at + 1] ?? toMs }))
    .filter(({ count }) => count !== 0);
}
