import { foldCase, withDefaultCase } from '@lic/core/internal';
import { PolicyLookup, parsePolicy } from '@lic/core/internal/policy-text';
import { lastResult } from './last-result.ts';

/** Undefined if the text can't be read, as in a masked record. */
export const policyOf = lastResult((text: string) => new PolicyLookup(withDefaultCase(parsePolicy(text), text)));

/** The form of a name that is equal for all spellings of a user. Without a policy, case is ignored. */
export function userKeyUnder(policy: PolicyLookup | undefined, user: string): string {
  return policy?.canonical(user) ?? foldCase(user);
}
