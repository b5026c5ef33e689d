import type { Ledger, PolicyDocument } from '@lic/core';
import { ruleText } from '@lic/core/internal';

/**
 * Says how a policy may end checkouts that its preview does not list. The preview checks each client against the rules,
 * and knows neither its idle time nor the seats that are left for it.
 */
export function cautionsOf(ledger: Pick<Ledger, 'policy' | 'queueHeads'>, document: PolicyDocument): string[] {
  const idleRules = idleRulesOf(document);
  const changesIdleLimits = idleRules !== '' && idleRules !== idleRulesOf(ledger.policy()?.document);
  const withholdsSeats = document.rules.some(({ kind }) => kind === 'reserve' || kind === 'overdraft');
  const hasQueue = [...ledger.queueHeads()].length > 0;
  return [
    changesIdleLimits && 'The new idle limits also apply to current checkouts, and end those that exceed them.',
    withholdsSeats &&
      hasQueue &&
      'A queued checkout is denied if the "reserve" and "overdraft" rules can never leave enough seats for it.',
  ].filter((text) => text !== false);
}

function idleRulesOf(document: PolicyDocument | undefined): string {
  const rules = document?.rules.filter(({ kind }) => kind === 'idle') ?? [];
  return rules.map(ruleText).sort().join();
}
