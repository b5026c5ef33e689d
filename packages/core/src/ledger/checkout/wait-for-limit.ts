import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { limitWaitsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { deny } from '../denials/deny.ts';
import { denyHopeless } from '../denials/hopeless-denials.ts';
import { denyTooLow } from '../denials/queue-denials.ts';
import { isServable } from '../policy/servable.ts';
import { needOf } from '../pools/claims.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout, Session } from '../state/records.ts';
import { decideCheckout } from './decide-checkout.ts';
import { singlesOf } from './multi-feature-checkout.ts';
import { addEntry, entryFor } from './queue.ts';

/**
 * Lets a checkout that a `max` rule denies wait for that rule, if it has a wait and could be served later. Returns its
 * entries, or else the denial.
 */
export function waitForLimit(
  state: LedgerState,
  session: Session,
  command: CheckoutCommand,
  denial: Denial,
): readonly QueuedCheckout[] | Denial {
  if (denial.code !== 'MAX_REACHED' || (command.waitMs ?? 0) <= 0 || state.version < limitWaitsVersion) return denial;
  const singles = singlesOf(command);
  const featuresToBook = command.book === true ? singles.map(({ feature }) => feature) : [];
  const parts: QueuedCheckout[] = [];
  for (const single of singles) {
    // The denial is about one feature of a booking, and the others may be unlicensed or excluded.
    const decision = singles.length > 1 ? decideCheckout(state, session, single, true) : undefined;
    if (decision?.kind === 'deny' && !['MAX_REACHED', 'QUEUE_FULL'].includes(decision.denial.code))
      return decision.denial;
    const request = { feature: state.features.get(single.feature)!, need: needOf(single), count: single.count };
    const serial = state.serial + parts.length + 1;
    parts.push(entryFor(state, session, single, { ...request, serial, featuresToBook, limitAt: 0 }));
  }
  if (!parts.every((part) => isServable(state, part))) return denial;
  const refusal = denyHopeless(state, parts) ?? denyTooLow(state, parts) ?? denyMoreWaiters(state, parts);
  if (refusal !== undefined) return refusal;
  for (const part of parts) addEntry(state, part);
  return parts;
}

function denyMoreWaiters({ limitPlaces }: LedgerState, parts: readonly QueuedCheckout[]): Denial | undefined {
  for (const part of parts) {
    const { name } = part.feature;
    const counts = [
      ['limitWaitersPerUserMax', limitPlaces.ofUser(name, identityOf(part).user)],
      ['limitWaitersPerFeatureMax', limitPlaces.ofFeature(name)],
    ] as const;
    const [where, waiters] = counts.find(([limit, count]) => count >= ledgerLimits[limit]) ?? [];
    if (where === undefined) continue;
    const rule = { source: 'server', where, text: String(ledgerLimits[where]) } as const;
    const what = `${waiters} checkouts of "${name}" are waiting for a policy limit.`;
    return deny('QUEUE_FULL', { feature: name, count: part.count }, what, { rule });
  }
  return undefined;
}
