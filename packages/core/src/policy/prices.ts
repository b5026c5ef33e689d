import { compareVersions } from '../license/feature-versions.ts';
import type { LicenseFeature } from '../license/license.ts';
import { featureNames, unpackFeatures } from '../license/packages.ts';
import type { PolicyIssue } from './issues.ts';

/** What a feature costs. */
export interface Price {
  /** The price's line in the policy, from 1. */
  readonly line: number;
  readonly feature: string;
  /** The version that the price is for. If absent, it is for every version without a price of its own. */
  readonly version?: string;
  /** The price, in the list's currency. */
  readonly amount: number;
  /**
   * What the amount pays for. `year` and `month` are per licensed seat or token, or for the whole of an uncounted or
   * metered feature. `unit` is per consumed unit of a metered feature.
   */
  readonly per: 'year' | 'month' | 'unit';
  /** The UTC day from which the price applies, as `2027-01-31`. If absent, it applies once its policy is active. */
  readonly from?: string;
}

/** The prices of a policy. Only reports use them: the ledger stores them without reading them. */
export interface PriceList {
  /** A code of ISO 4217, such as `EUR`. */
  readonly currency: string;
  readonly features: readonly Price[];
}

type Priced = Pick<Price, 'feature' | 'version'>;

/** The price of a feature's version, or else that of the feature. */
export function priceOf({ features }: Pick<PriceList, 'features'>, pool: Required<Priced>): Price | undefined {
  const prices = features.filter((price) => isPriceOf(price, pool));
  return prices.find(({ version }) => version !== undefined) ?? prices[0];
}

/** Whether a price is that of the version, or of its whole feature. */
export function isPriceOf(price: Priced, { feature, version }: Required<Priced>): boolean {
  return price.feature === feature && (price.version === undefined || compareVersions(price.version, version) === 0);
}

/** Finds prices without effect. They are no errors, since reports about the past need prices of cancelled features. */
export function checkPrices(prices: PriceList | undefined, features: readonly LicenseFeature[]): PolicyIssue[] {
  const pools = new Map<string, LicenseFeature[]>();
  for (const pool of unpackFeatures(features)) pools.set(pool.name, [...(pools.get(pool.name) ?? []), pool]);
  const names = featureNames(features);
  const packages = new Set(features.filter((one) => one.package !== undefined).map(({ name }) => name));
  const problemOf = (price: Price): string | undefined => {
    const { feature, per } = price;
    const all = pools.get(feature) ?? [];
    const priced = all.filter(({ version }) => isPriceOf(price, { feature, version }));
    if (priced.length > 0)
      return per === 'unit' && priced.every(({ metered }) => metered === undefined)
        ? 'the feature is not metered: write perYear or perMonth.'
        : undefined;
    if (all.length > 0) return 'the license has no such version of the feature.';
    if (packages.has(feature)) return 'this is a package: write prices for the features in it.';
    return names.has(feature)
      ? 'the feature has no seats of its own: write a price for its suite or token pool.'
      : 'the license has no such feature.';
  };
  return (prices?.features ?? []).flatMap((price) => {
    const problem = problemOf(price);
    const name = price.version === undefined ? price.feature : `${price.feature} ${price.version}`;
    return problem === undefined ? [] : [{ line: price.line, message: `price of ${name}: ${problem}`, isRemark: true }];
  });
}
