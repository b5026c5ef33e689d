import type { PolicyDocument } from '../../policy/document.ts';
import type { PolicyIndex } from '../../policy/policy-index.ts';
import type { UserGroups } from '../../policy/user-groups.ts';

/** A policy with all that the ledger derives from it. */
export interface IndexedPolicy {
  readonly text: string;
  readonly json: string;
  readonly document: PolicyDocument;
  readonly userGroups: UserGroups;
  /** Undefined if the policy has no rules. */
  readonly index: PolicyIndex | undefined;
  /** Its part of the state's hash. */
  readonly digest: string;
}
