import type { GrantView, Ledger } from '@lic/core';
import type { BorrowMessage, SessionMessage } from '@lic/protocol/internal';
import { LicenseTimelines } from '../../cluster/license/license-timelines.ts';

/**
 * The largest allowed difference between the expiry that a repeated borrow asks for and the borrow's actual expiry, ms.
 * A duration counts from the proposal of the first request.
 */
const borrowEndToleranceMs = 60_000;

/**
 * Says how an HTTP request differs from the earlier one with the same key. Returns undefined for an exact repeat, and
 * for the first request with its key. This compares only what answers don't show: the HTTP plug-in compares features,
 * versions and counts.
 */
export function keyReuseOf(
  ledger: Pick<Ledger, 'session' | 'borrow' | 'license' | 'grantsOf' | 'queueOf'>,
  message: SessionMessage,
): string | undefined {
  const opening = 'opening' in message ? message.opening : undefined;
  const borrow = message.t === 'borrow' ? ledger.borrow(message.borrow) : undefined;
  const holder = borrow ?? ledger.session(message.session);
  if (opening === undefined || holder === undefined) return undefined;
  if (opening.user !== holder.user || opening.host !== holder.host) return 'another user or host';
  if (message.t === 'borrow' && borrow !== undefined && !endsAsAsked(ledger, borrow, message))
    return 'a borrow with another expiry';
  // An HTTP checkout has a session of its own, whose opening has its project.
  const earlier = ledger.grantsOf(message.session)[0] ?? ledger.queueOf(message.session)[0];
  return earlier !== undefined && earlier.project !== opening.project ? 'another project' : undefined;
}

function endsAsAsked(
  ledger: Pick<Ledger, 'license'>,
  { sinceMs, untilMs = sinceMs }: GrantView,
  { ends }: BorrowMessage,
): boolean {
  const missingMs = ('inMs' in ends ? sinceMs + ends.inMs : ends.atMs) - untilMs;
  if (Math.abs(missingMs) <= borrowEndToleranceMs) return true;
  // The ledger cuts a borrow where the licensed count drops.
  const { all } = LicenseTimelines.of(ledger.license());
  return missingMs > 0 && all.some(({ steps }) => steps.some(({ fromMs }) => fromMs === untilMs));
}
