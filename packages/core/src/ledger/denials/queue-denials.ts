import { viewRule } from '../../policy/document.ts';
import type { Denial } from '../contract/denial.ts';
import { evaluatePolicy, sourcesFor } from '../policy/access.ts';
import { demandsOf, roomAfter } from '../policy/limit-demands.ts';
import { activeSources, fittingSources } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { QueuedCheckout, Source } from '../state/records.ts';
import { withRule } from './deciding-rule.ts';
import { deny, policyRule, seatFacts } from './deny.ts';
import { denyUnlicensedSeats } from './license-denials.ts';
import { denyUnnamed } from './named-user-denials.ts';
import { denyAccess, denyExcludedSources, denyMax, limitText } from './policy-denials.ts';

/** The denial for a queued checkout that nothing can serve any more. */
export function denyStranded(state: LedgerState, entry: QueuedCheckout): Denial {
  const { feature, version, count, countMin } = entry;
  const request = {
    feature: feature.name,
    count,
    countMin,
    ...(version === undefined ? {} : { version: version.text }),
  };
  const denial =
    feature.sources.length === 0
      ? deny('UNKNOWN_FEATURE', request, `"${feature.name}" is not licensed any more.`)
      : (denyUnlicensedSeats(state, request, feature, entry) ??
        denyAccess(evaluatePolicy(state, feature.name, entry), request) ??
        denyExcludedSources(state, request, fittingSources(feature, entry), entry) ??
        denyUnnamed(state, request, usableFor(state, entry), entry) ??
        deny('COUNT_TOO_HIGH', request, `"${feature.name}" has too few seats from now on.`));
  return withRule(state, denial, entry);
}

/** Denies a checkout, or the parts of a booking, that would exceed a limit in the queue even if it counted nothing else. */
export function denyTooLow(state: LedgerState, parts: readonly QueuedCheckout[]): Denial | undefined {
  const demand = demandsOf(state, parts).find(({ counted, seats }) => seats > counted.count);
  if (demand === undefined) return undefined;
  const [part] = demand.prices.keys();
  return denyMax(demand, { feature: part!.feature.name, count: part!.count }, demand.name);
}

/** The denial for a queued checkout whose waiting time is over. `parts` are it and the others of its booking. */
export function denyWaitOver(state: LedgerState, entry: QueuedCheckout, parts: readonly QueuedCheckout[]): Denial {
  const { feature, count } = entry;
  const sources = usableFor(state, entry);
  const request = { feature: feature.name, count };
  if (entry.limitAt !== undefined) {
    const demands = demandsOf(state, parts);
    const demand = demands.find((one) => roomAfter(one) < 0) ?? demands.find((one) => state.limitWaiters.firstAt(one));
    if (demand !== undefined)
      return deny('WAIT_OVER', request, limitText(demand, demand.name), {
        rule: policyRule(viewRule(demand.counted.rule)),
      });
  }
  // The queue length excludes this checkout.
  const queued = feature.queue.checkouts.length - Number(entry.limitAt === undefined);
  return withRule(state, deny('WAIT_OVER', request, `"${feature.name}":`, seatFacts(sources, queued)), entry);
}

function usableFor(state: LedgerState, entry: QueuedCheckout): readonly Source[] {
  return activeSources(sourcesFor(state, entry));
}
