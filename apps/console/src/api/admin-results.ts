// The protocol declares the results. The page imports only their types, since their schemas need all of zod.
import type { Outcome } from '@lic/http-api/internal';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import type { ReloadPreview, TimelineChange, VerbResult } from '@lic/protocol/internal/api';

/** The answer to an admin request. */
export type OutcomeOf<Verb extends AdminRequest['verb']> = Omit<Outcome, 'result'> & {
  readonly result: VerbResult<Verb>;
};

export type ActivePolicy = Pick<VerbResult<'policyShow'>, 'text' | 'revision'>;
export type PolicyPreview = VerbResult<'policyCheck'>;
export type PolicyIssues = PolicyPreview['remarks'];
export type ChangePreview = ReloadPreview & TimelineChange;

type LicenseChange = VerbResult<'licenseAdd' | 'licenseRemove'>;

/** Whether a change of licenses has a preview. A dry run has all its fields, unless nothing would change. */
export const hasPreview = (result: LicenseChange): result is LicenseChange & ChangePreview => result.dryRun === true;

const undecided: readonly unknown[] = ['NO_ANSWER', 'UNKNOWN', 'INTERNAL', 'PEER_TIMEOUT', 'PEER_UNREACHABLE'];

/** Whether a request that has failed with this error may have been carried out. An answer that broke off has no code. */
export function isOutcomeUnknown(error: unknown): boolean {
  if (!isLicError(error)) return true;
  const { outcome, reason } = error.details;
  return outcome === 'unknown' || undecided.includes(error.code) || undecided.includes(reason);
}

/** The errors for which a policy was refused; undefined for any other failure. They have the type of remarks. */
export function policyIssuesOf(error: unknown): PolicyIssues | undefined {
  const issues = isLicError(error) ? error.details['issues'] : undefined;
  return Array.isArray(issues) ? issues : undefined;
}
