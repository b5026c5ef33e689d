import type { GrantView, HolderView, Ledger } from '@lic/core';
import type { BorrowMessage, SessionMessage } from '@lic/protocol/internal';
import { LicenseTimelines } from '../../cluster/license/license-timelines.ts';
import { namesIn } from './seat-request.ts';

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
  ledger: Pick<Ledger, 'session' | 'borrow' | 'license' | 'grantsOf' | 'queueOf' | 'consumerOf'>,
  message: SessionMessage,
): string | undefined {
  const opening = 'opening' in message ? message.opening : undefined;
  const borrow = message.t === 'borrow' ? ledger.borrow(message.borrow) : undefined;
  const holder = borrow ?? ledger.session(message.session);
  if (opening === undefined || holder === undefined) return undefined;
  if (opening.user !== holder.user || opening.host !== holder.host) return 'another user or host';
  if (message.t === 'borrow' && borrow !== undefined && !endsAsAsked(ledger, borrow, message))
    return 'a borrow with another expiry';
  const earlier = earlierHolderOf(ledger, message);
  const { user = opening.user, project = opening.project } = namesIn(message);
  if (earlier !== undefined && (earlier.user !== user || earlier.project !== project)) return 'another user or project';
  return undefined;
}

/** Whom the earlier checkout or consumption is for, as long as the ledger has it. */
function earlierHolderOf(
  ledger: Pick<Ledger, 'grantsOf' | 'queueOf' | 'consumerOf'>,
  message: SessionMessage,
): HolderView | undefined {
  if (message.t === 'consume') return ledger.consumerOf?.(message.consumption);
  if (message.t !== 'checkout') return undefined;
  const { session, seq } = message;
  return [...ledger.grantsOf(session), ...ledger.queueOf(session)].find(({ checkoutSeq }) => checkoutSeq === seq);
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
