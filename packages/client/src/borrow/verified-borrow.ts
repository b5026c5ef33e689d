import {
  type BorrowToken,
  type ClaimRequest,
  type Covered,
  checkCoverage,
  entitlementsOf,
  parseLicense,
  SeatTally,
  type VendorKeys,
} from '@lic/core';
import { verifyBorrowToken } from '@lic/core/internal';
import { ClientError } from '../errors/errors.ts';
import type { Revoked } from '../options/options.ts';
import { findRevoked } from '../options/revoked.ts';

/** What a borrow token is checked against. */
export interface BorrowCheck {
  readonly vendorKey: VendorKeys;
  readonly revoked: Revoked;
  readonly host: string;
  /**
   * The client's wall clock for checking a new borrow, UTC ms. A stored borrow is checked as of its start, since it
   * never outlasts its license.
   */
  readonly nowMs?: number;
  /** What the product asks for. A field that is left out is not compared. */
  readonly request: Partial<ClaimRequest>;
}

/** A borrow that its licenses cover. */
export interface VerifiedBorrow {
  readonly token: BorrowToken;
  readonly coverage: Covered;
}

/**
 * Verifies a token, and that the licenses in it cover the borrow (guarantee C1 Covered grants). The
 * borrow's expiry is not checked. Throws `LICENSE_REVOKED`, `NOT_COVERED`, and the errors of `verifyBorrowToken`.
 */
export async function verifiedBorrow(text: string, check: BorrowCheck): Promise<VerifiedBorrow> {
  const token = await verifyBorrowToken(text, { vendorPublicKey: check.vendorKey, host: check.host });
  const licenses = token.licenses.map((license) => parseLicense(license));
  const revoked = findRevoked(check.revoked, licenses, token.server);
  if (revoked !== undefined)
    throw new ClientError(
      'LICENSE_REVOKED',
      `The borrowed seat cannot be used: ${revoked}. Ask the vendor for a new license.`,
    );
  const request = { feature: token.feature, count: token.count, ...check.request };
  const context = { nowMs: check.nowMs ?? token.sinceMs, held: new SeatTally() };
  const coverage = checkCoverage(entitlementsOf(licenses), { kind: 'borrow', request, answer: token }, context);
  if (coverage.isCovered) return { token, coverage };
  const message = `The license does not cover the borrowed seat. ${coverage.message}`;
  throw new ClientError('NOT_COVERED', message, { reason: coverage.reason, feature: token.feature });
}
