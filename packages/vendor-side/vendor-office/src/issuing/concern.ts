import { type Cause, inWords } from '../causes/cause.ts';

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
  /** The warning as a value: a `code`, and the facts that its text has. Absent in a plan of 0.6.0 or earlier. */
  readonly cause?: Cause;
}

/** The warning for a cause. */
export function concern(kind: Concern['kind'], cause: Cause): Concern {
  const { features } = cause;
  return { kind, message: inWords(cause, 'command'), ...(features !== undefined && { features }), cause };
}

/** A cause that is about one feature, and does not name it. */
export interface FeatureRemark {
  readonly feature: string;
  readonly cause: Cause;
}

/**
 * Turns remarks into warnings. Features with the same cause share a warning, so that a product with many features
 * causes few.
 */
export function concernsOf(kind: Concern['kind'], remarks: readonly FeatureRemark[]): Concern[] {
  const groups = new Map<string, { readonly cause: Cause; readonly features: Set<string> }>();
  for (const { feature, cause } of remarks) {
    const key = JSON.stringify(cause);
    const group = groups.get(key) ?? { cause, features: new Set() };
    group.features.add(feature);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ cause, features }) => concern(kind, { ...cause, features: [...features] }));
}

/** The causes without repeats. */
export function distinct(causes: readonly Cause[]): Cause[] {
  return [...new Map(causes.map((cause) => [JSON.stringify(cause), cause])).values()];
}
