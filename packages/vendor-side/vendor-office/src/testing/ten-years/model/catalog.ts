/** A feature of a product, as the catalog has it. */
export interface Terms {
  readonly name: string;
  readonly count: number;
  readonly graceDays?: number;
  readonly overdraft?: number;
  readonly borrow?: { readonly longestSeconds: number; readonly countMax: number };
  readonly sharedBy?: readonly string[];
  readonly vendorData?: string;
  readonly named?: { readonly changesMax: number; readonly per: 'year' };
  readonly metered?: 'month' | 'once';
  readonly suite?: readonly { readonly name: string; readonly version: string }[];
}

export const graceDaysMax = 14;
export const overdraft = 2;
export const changesPerYear = 1;

/** What checkouts ask for. */
export const featureNames = ['compare', 'merge', 'mesh', 'design', 'render', 'export', 'scan'] as const;
export type Feature = (typeof featureNames)[number];

export const productNames = ['studio', 'viewer', 'designer', 'sketcher', 'farm', 'cloud', 'sim', 'credits'] as const;
export type Product = (typeof productNames)[number];

/** Products that share a feature. The second of each pair skips every other version. */
export const siblings: readonly (readonly [Product, Product])[] = [
  ['studio', 'viewer'],
  ['designer', 'sketcher'],
  ['farm', 'cloud'],
];

/** The version of a product's features in the vendor's first, second or later catalog. */
export function versionIn(release: number, product: Product): number {
  return release % 2 === 0 && siblings.some(([, slow]) => slow === product) ? release - 1 : release;
}

const borrow = { longestSeconds: 90 * 86_400, countMax: 1000 };
const design: Terms = {
  name: 'design',
  count: 1,
  graceDays: graceDaysMax,
  named: { changesMax: changesPerYear, per: 'year' },
};
const render: Terms = { name: 'render', count: 100, metered: 'month' };
const firstEditions: Readonly<Record<Product, readonly Terms[]>> = {
  studio: [
    { name: 'compare', count: 1, graceDays: graceDaysMax, borrow, vendorData: 'pro' },
    { name: 'merge', count: 1, overdraft },
  ],
  viewer: [{ name: 'compare', count: 1, graceDays: 7, sharedBy: ['user'], vendorData: 'basic' }],
  designer: [design],
  sketcher: [design],
  farm: [render],
  cloud: [render],
  sim: [{ name: 'mesh', count: 1, borrow }],
  credits: [{ name: 'export', count: 100, metered: 'once' }],
};

/** The features of an edition. Over the years, `farm` gains prepaid units, and `sim` becomes a suite. */
export function termsOf({ product, version }: { product: Product; version: number }): readonly Terms[] {
  if (product === 'farm' && version >= 4) return [render, { name: 'scan', count: 50, metered: 'once' }];
  if (product === 'sim' && version >= 6)
    return [{ name: 'bundle', count: 1, suite: ['mesh', 'solve'].map((name) => ({ name, version: String(version) })) }];
  return firstEditions[product];
}

/** The feature that a pool serves. One member stands for the whole suite. */
export const servedBy = (name: string): Feature => (name === 'bundle' || name === 'solve' ? 'mesh' : (name as Feature));
export const isStock = (name: string): boolean => name === 'export' || name === 'scan';

/** All versions of prepaid units are one pool. */
export const poolKey = (name: string, version: number | string): string =>
  isStock(name) ? name : `${name} ${version}`;
