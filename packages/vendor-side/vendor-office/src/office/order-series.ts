// Several orders of one customer, each planned from the result of the one before.
import { type License, parseLicense, splitLicenses } from '@lic/core';
import type { Order } from '../input/order.ts';
import { type IssuePlan, type OfficeState, planIssue } from '../issuing/plan-issue.ts';
import { withEntries } from '../journal/with-entries.ts';
import type { OfficeChange } from '../store/office-store.ts';
import type { IssuedFile } from './issue-options.ts';
import { type ChangeOptions, type CustomerState, changeFor } from './order-change.ts';

/** Previews a series of orders. Pure. Throws as `planIssue` does. */
export function planSeries(orders: readonly Order[], first: OfficeState): IssuePlan[] {
  const plans: IssuePlan[] = [];
  let state = first;
  for (const order of orders) {
    const { plan, entry, otherEntries } = planIssue(order, state);
    plans.push(plan);
    // A preview has no key, and no plan reads a signature.
    const signature = { alg: 'Ed25519', keyId: '', value: '' } as const;
    const issued = plan.licenses.map(
      ({ id, terms }): License => ({ lic: 1, id, issuedAt: entry.at, ...terms, signature }),
    );
    state = { ...state, issued, journal: withEntries(state.journal, [...otherEntries, { ...entry, keyId: '' }]) };
  }
  return plans;
}

/** Signs an order and those that follow it, as one change of the store. Its result is the last file. */
export async function changeForSeries(
  [order, ...following]: readonly [Order, ...Order[]],
  state: CustomerState,
  options: ChangeOptions,
): Promise<OfficeChange<IssuedFile>> {
  const change = await changeFor({ ...planIssue(order, state), order }, state, options);
  const [next, ...rest] = following;
  if (next === undefined) return change;
  const later = await changeForSeries([next, ...rest], stateAfter(change, state), options);
  const entries = [...change.entries, ...later.entries];
  return { entries, files: { ...change.files, ...later.files }, result: later.result };
}

function stateAfter({ entries, result }: OfficeChange<IssuedFile>, state: CustomerState): CustomerState {
  const journal = withEntries(state.journal, entries);
  const files = journal.customers.get(result.entry.customer)?.licenses ?? [];
  const licenses = result.entry.sale === undefined ? splitLicenses(result.text) : [];
  const texts = new Map(licenses.map((text) => [parseLicense(text), text]));
  return { ...state, journal, files, texts, issued: [...texts.keys()] };
}
