import { foldCase, withDefaultCase } from '@lic/core/internal/policy';
import { PolicyLookup, parsePolicy } from '@lic/core/internal/policy-text';
import { RecentResults } from './recent-results.ts';

export const policyDocuments = new RecentResults((text: string) => withDefaultCase(parsePolicy(text), text));

const lookups = new RecentResults((text: string) => {
  const document = policyDocuments.of(text);
  return document && new PolicyLookup(document);
});

/** Undefined if the text can't be read, as in a masked record. */
export const policyOf = lookups.of;

/** The form of a name that is equal for all spellings of a user. Without a policy, case is ignored. */
export function userKeyUnder(policy: PolicyLookup | undefined, user: string): string {
  return policy?.canonical(user) ?? foldCase(user);
}
