import { viewRule } from '../../policy/document.ts';
import type { Denial } from '../contract/denial.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { allowedSources } from '../policy/access.ts';
import { findHopeless, type Request } from '../policy/reach.ts';
import { activeSources, fittingSources } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { deny, policyRule, seatFacts } from './deny.ts';
import { denyMax } from './policy-denials.ts';

/**
 * Denies a checkout of these features if it could not be granted even with every seat free. The denial has its rule,
 * and no time at which to try again, so it must not go through `withRule`.
 */
export function denyHopeless(state: LedgerState, requests: readonly Request[]): Denial | undefined {
  const found = state.version < usableSeatsVersion ? undefined : findHopeless(state, requests);
  if (found?.cause === undefined) return undefined;
  const { request, seats, cause } = found;
  const { feature, count, countMin } = request;
  const asked = { feature: feature.name, count };
  const shortfall = `Even with every seat free, this checkout could get ${seats} seats of "${feature.name}", and it needs ${countMin}.`;
  switch (cause.kind) {
    case 'max':
      return denyMax(cause.counted, asked, cause.name);
    case 'together': {
      const { featureName, version, count: licensed } = cause.pool;
      const text = `${version.text}: ${licensed}`;
      const rule = { source: 'license', where: `features[${featureName}].count`, text } as const;
      const what = `Several features of this checkout use "${featureName}". ${shortfall}`;
      return deny('COUNT_TOO_HIGH', asked, what, { rule, count: seats });
    }
    case 'reserve': {
      const rule = viewRule(cause.rule);
      const sources = activeSources(allowedSources(state, fittingSources(feature, request), request));
      const facts = { rule: policyRule(rule), ...seatFacts(sources, feature.queue.checkouts.length) };
      // The usual explanation of this code recommends the queue.
      const message = `Line ${rule.line} of the policy (${rule.text}) keeps seats for others. ${shortfall} Ask the administrator.`;
      return { ...deny('RESERVED', asked, '', facts), message };
    }
  }
}
