import type { FeatureUse } from '@lic/protocol/api';

/** The columns by which `--sort` orders the features, each with the largest value first. */
const figures = {
  advice: ({ advice }) => -(advice?.rank ?? 0),
  name: () => 0,
  licensed: ({ licensed }) => licensed ?? Number.MAX_SAFE_INTEGER,
  peak: ({ peak }) => peak,
  '95': ({ level95 }) => level95,
  '99': ({ level99 }) => level99,
  full: ({ fullMs }) => fullMs,
  short: ({ peopleShort }) => peopleShort,
  policy: ({ denied }) => denied.policy.people,
  recommended: ({ advice }) => advice?.recommended ?? -1,
  cost: (_, cents) => cents ?? -1,
} satisfies Record<string, (use: FeatureUse, cents: number | undefined) => number>;

export type SortColumn = keyof typeof figures;
export const sortColumns = Object.keys(figures)
  .filter((name): name is SortColumn => name in figures)
  .sort();

/** Equal rows are ordered by name. */
export function sortedBy(
  column: SortColumn,
  features: readonly FeatureUse[],
  centsOf: (use: FeatureUse) => number | undefined,
): FeatureUse[] {
  const figureOf = (use: FeatureUse): number => figures[column](use, centsOf(use));
  return features.toSorted(
    (a, b) =>
      figureOf(b) - figureOf(a) ||
      a.feature.localeCompare(b.feature) ||
      a.version.localeCompare(b.version, 'en', { numeric: true }),
  );
}
