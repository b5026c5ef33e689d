// The console imports this file, so it must not import a schema.
import type { FeatureUse } from './usage.ts';

/** The kinds of advice by which a list of features can be filtered. */
export const advisedActions = ['renew', 'cancel', 'buy', 'reduce'] as const;

/** Selects features of a summary. The console's list and its CSV file both use it, so they have the same rows. */
export interface FeatureFilter {
  /** Words that must all occur in the feature's name, its version or its pool's name, in any case. */
  readonly q?: string | undefined;
  readonly advised?: (typeof advisedActions)[number] | undefined;
}

/** The features that pass a filter, in their order. */
export function filterFeatures(features: readonly FeatureUse[], { q = '', advised }: FeatureFilter): FeatureUse[] {
  const words = q.toLowerCase().split(/\s+/);
  return features.filter((use) => {
    const text = `${use.feature} ${use.version} ${use.pool?.feature ?? ''}`.toLowerCase();
    return words.every((word) => text.includes(word)) && (advised === undefined || isAdvised(use, advised));
  });
}

/** A renewal with another count is also a purchase or a reduction, unless the feature has no seats left to add to. */
function isAdvised({ advice, licensed }: FeatureUse, action: FeatureFilter['advised']): boolean {
  if (advice?.decision === 'renew' && licensed === 0) return action === 'renew';
  return advice?.action === action || advice?.decision === action;
}
