import { type BorrowToken, combineLicenses, compareVersions, parseLicense, unpackFeatures } from '@lic/core';

/** What the license says about returning a borrow before its end. `limited`: the servers may refuse it, until the next period. */
export type EarlyReturn = 'never' | 'limited';

/**
 * Undefined if the licenses in the token set no limit. A token does not say which of several pools has lent the seats, so the answer is `never` only
 * if it is so for all of them.
 */
export function earlyReturnOf({ feature, version, count, licenses }: BorrowToken): EarlyReturn | undefined {
  const isBorrowed = (one: { readonly name: string; readonly version: string }): boolean =>
    one.name === feature && compareVersions(one.version, version) === 0;
  const { features } = combineLicenses(licenses.map((text) => parseLicense(text)));
  const lenders = unpackFeatures(features).flatMap((pool) => {
    const price = isBorrowed(pool) || pool.suite?.some(isBorrowed) ? 1 : pool.tokens?.find(isBorrowed)?.tokens;
    if (price === undefined || pool.borrow === undefined) return [];
    return [{ seats: count * price, returnsMax: pool.borrow.returnsMax ?? Infinity }];
  });
  if (lenders.every(({ returnsMax }) => returnsMax === Infinity)) return undefined;
  return lenders.every(({ seats, returnsMax }) => seats > returnsMax) ? 'never' : 'limited';
}
