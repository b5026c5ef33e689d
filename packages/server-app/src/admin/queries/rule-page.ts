import type { Ledger } from '@lic/core';
import { ruleText } from '@lic/core/internal';
import type { Query } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import { search } from '../paging/search.ts';

/** The rules of the active policy, in the order of their lines. */
export function* rulePage(ledger: Pick<Ledger, 'policy'>, query: Query<'rules'>): Generator<void, VerbResult<'rules'>> {
  const wanted = query.feature && new Set([...query.feature, '*']);
  const { rows, total } = yield* search(ledger.policy()?.document.rules ?? [], query, {
    textOf: ruleText,
    isWanted: ({ feature }) => wanted?.has(feature) ?? true,
  });
  return { rows: rows.map((rule) => ({ line: rule.line, feature: rule.feature, text: ruleText(rule) })), total };
}
