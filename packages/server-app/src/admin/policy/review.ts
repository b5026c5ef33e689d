import type { LicenseFeature, PolicyDocument } from '@lic/core';
import { listedIssues } from '@lic/core/internal';
import { checkPolicy, isPolicyInvalid, type PolicyIssue, reviewPolicy } from '@lic/core/policy-text';

/** A policy's text, and the features of the license in force. */
export interface ReviewRequest {
  readonly text: string;
  readonly features: readonly LicenseFeature[];
}

/** A policy that could be parsed. Only one without errors may be put into force. */
export interface ReviewedPolicy {
  readonly document: PolicyDocument;
  readonly errors: readonly PolicyIssue[];
  /** Rules without effect under the license. */
  readonly remarks: readonly PolicyIssue[];
  /** Lines that are valid, but can hardly be meant. */
  readonly warnings: readonly PolicyIssue[];
  /** The line of each group that names a directory group. */
  readonly directoryLines: ReadonlyMap<string, number>;
}

/** It is plain data, so that it can pass between threads. */
export type Review = ReviewedPolicy | Pick<ReviewedPolicy, 'errors'>;

/** Parses a policy and checks it against the license. This can take seconds. */
export function review({ text, features }: ReviewRequest): Review {
  try {
    const { document, warnings, directoryLines = new Map<string, number>() } = reviewPolicy(text);
    const issues = checkPolicy(document, features);
    const errors = listedIssues(issues.filter(({ isRemark }) => isRemark !== true));
    const remarks = listedIssues(issues.flatMap(({ line, message, isRemark }) => (isRemark ? { line, message } : [])));
    return { document, errors, remarks, warnings, directoryLines };
  } catch (error) {
    if (!isPolicyInvalid(error)) throw error;
    return { errors: error.details['issues'] as readonly PolicyIssue[] };
  }
}
