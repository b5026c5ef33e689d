import { type BorrowToken, compareVersions, entitlementsOf, parseLicense } from '@lic/core';

/**
 * The license's restriction on returning a borrow before it expires.
 *
 * With `never`, the return is forbidden. With `limited`, the license limits the seats that may be returned per period,
 * so the servers may refuse this one until the next period.
 */
export type EarlyReturn = 'never' | 'limited';

/**
 * Returns the restriction on an early return, or undefined if the licenses in the token set no limit. A token does not
 * say which of several pools has lent the seats, so the answer is `never` only if every pool forbids the return.
 */
export function earlyReturnOf(
  token: Pick<BorrowToken, 'feature' | 'version' | 'count' | 'licenses'>,
): EarlyReturn | undefined {
  const { feature, version, count, licenses } = token;
  const sources = entitlementsOf(licenses.map((text) => parseLicense(text))).get(feature) ?? [];
  const borrowable = sources
    .filter((source) => source.pool.terms.borrow !== undefined && compareVersions(source.version, version) === 0)
    .map(({ pool, price = 1 }) => ({ seats: count * price, returnsMax: pool.terms.borrow?.returnsMax ?? Infinity }));
  if (borrowable.every(({ returnsMax }) => returnsMax === Infinity)) return undefined;
  return borrowable.every(({ seats, returnsMax }) => seats > returnsMax) ? 'never' : 'limited';
}
