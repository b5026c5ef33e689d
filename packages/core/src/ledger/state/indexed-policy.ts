import { withDefaultCase } from '../../policy/case-setting.ts';
import type { PolicyDocument } from '../../policy/document.ts';
import type { PolicyIndex } from '../../policy/policy-index.ts';
import type { UserGroups } from '../../policy/user-groups.ts';
import type { UserNames } from '../../policy/user-names.ts';
import { foldedNamesVersion } from '../contract/ledger-versions.ts';

/** A policy with all that the ledger derives from it. */
export interface IndexedPolicy {
  readonly text: string;
  readonly json: string;
  /** With the defaults of the active ledger version. */
  readonly document: PolicyDocument;
  /** How the names of personal keys are compared. The default of `ignoreCase` doesn't apply to them. */
  readonly keyNames: UserNames;
  readonly userGroups: UserGroups;
  /** Undefined if the policy has no rules. */
  readonly index: PolicyIndex | undefined;
  /** Its part of the state's hash. */
  readonly digest: string;
}

/** A parsed policy as it applies under a ledger version. */
export function policyUnder(ledgerVersion: number, document: PolicyDocument, text: string): PolicyDocument {
  return ledgerVersion < foldedNamesVersion ? document : withDefaultCase(document, text);
}
