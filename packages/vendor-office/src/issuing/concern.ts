/** A warning that needs confirmation. */
export interface Concern {
  /**
   * The kind of warning.
   *
   * - `ambiguous`: the order can be read in two ways.
   * - `excess`: some seats get more than was sold.
   * - `inUse`: seats in use or used units would count twice or end.
   * - `loss`: the customer gets less than before.
   * - `other`: any other risk, such as an order that seems to be a repeat.
   */
  readonly kind: 'ambiguous' | 'excess' | 'inUse' | 'loss' | 'other';
  /** The warning's text, for the person who confirms the order. */
  readonly message: string;
  /** The features that the warning is about. Absent if it is about the whole order. */
  readonly features?: readonly string[];
}

export function ambiguous(message: string): Concern {
  return { kind: 'ambiguous', message };
}

/** A message about one feature, which does not name it. */
export interface FeatureRemark {
  readonly feature: string;
  readonly text: string;
}

/**
 * Turns remarks into warnings. Features with the same remark share a warning, so that a product with many features
 * causes few.
 */
export function concernsOf(kind: Concern['kind'], remarks: readonly FeatureRemark[]): Concern[] {
  const byText = new Map<string, Set<string>>();
  for (const { feature, text } of remarks) byText.set(text, (byText.get(text) ?? new Set<string>()).add(feature));
  return [...byText].map(([text, [...features]]) => ({
    kind,
    message: `${features.map((name) => `"${name}"`).join(', ')}: ${text}`,
    features,
  }));
}
