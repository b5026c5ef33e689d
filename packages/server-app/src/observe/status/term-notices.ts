import type { Ledger } from '@lic/core';
import type { Notice } from '@lic/protocol';
import { findExpiryNotices } from '../../cluster/license/feature-expiries.ts';
import { supersededNotices } from '../../cluster/license/superseded-notices.ts';
import { reservationNotices } from './reservation-notices.ts';
import { staleRuleNotices } from './stale-rule-notices.ts';

export interface TermNoticesParts {
  readonly ledger: Pick<Ledger, 'license' | 'policy' | 'superseded' | 'overReserved'>;
  /** Rewords the advice of the notices about the active licenses. */
  readonly adviceFor?: (notice: Notice) => string | undefined;
}

/** The notices about the licenses and the policy, in steps, since they read all features and rules. */
export function* noticesOfTerms(
  { ledger, adviceFor }: TermNoticesParts,
  timeMs: number,
): Generator<void, readonly Notice[]> {
  const ofLicenses = [...(yield* findExpiryNotices(ledger.license(), timeMs)), ...supersededNotices(ledger)];
  yield;
  const overReserved = reservationNotices(ledger);
  yield;
  const stale = yield* staleRuleNotices(ledger, timeMs);
  return [...ofLicenses.map((one) => ({ ...one, advice: adviceFor?.(one) ?? one.advice })), ...overReserved, ...stale];
}
