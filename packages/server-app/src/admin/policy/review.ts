import type { LicenseFeature, PolicyDocument } from '@lic/core';
import { ledgerLimits } from '@lic/core/internal';
import { policyBytes, policyUnder } from '@lic/core/internal/ledger';
import { listedIssues } from '@lic/core/internal/policy';
import {
  checkPolicy,
  isPolicyInvalid,
  type PolicyCheckOptions,
  type PolicyIssue,
  reviewPolicy,
} from '@lic/core/internal/policy-text';

/** A policy's text, and the features of the active license. */
export interface ReviewRequest extends PolicyCheckOptions {
  readonly text: string;
  readonly features: readonly LicenseFeature[];
  /** The active ledger version, which decides whether case is ignored by default. */
  readonly ledgerVersion?: number;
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
export function review({ text, features, ledgerVersion = 0, ...options }: ReviewRequest): Review {
  try {
    const { document, warnings, featureLines, directoryLines = new Map<string, number>() } = reviewPolicy(text);
    const check = (one: PolicyDocument) => checkPolicy(one, features, { ...options, featureLines });
    const issues = [
      ...sizeIssues(text, document),
      ...ruleIssues(document, policyUnder(ledgerVersion, document, text), check),
    ];
    const errors = listedIssues(issues.filter(({ isRemark }) => isRemark !== true));
    const remarks = listedIssues(issues.flatMap(({ isRemark, ...issue }) => (isRemark ? issue : [])));
    return { document, errors, remarks, warnings, directoryLines };
  } catch (error) {
    if (!isPolicyInvalid(error)) throw error;
    return { errors: error.details['issues'] as readonly PolicyIssue[] };
  }
}

/**
 * The issues of a policy as it would apply. Rules that collide only because case is ignored by default, such as
 * exclusions of both `eve` and `Eve`, get remarks, so that a file that lists each spelling stays valid.
 */
function ruleIssues(
  written: PolicyDocument,
  applied: PolicyDocument,
  check: (document: PolicyDocument) => readonly PolicyIssue[],
): readonly PolicyIssue[] {
  const issues = check(applied);
  if (applied === written || issues.every(({ isRemark }) => isRemark)) return issues;
  const wrongLines = new Set(check(written).flatMap(({ isRemark, line }) => (isRemark ? [] : line)));
  return issues.map((issue) => {
    if (issue.isRemark === true || wrongLines.has(issue.line)) return issue;
    const message = `${issue.message} User names that differ only in case are equal, unless the policy says "ignoreCase: false".`;
    return { ...issue, message, isRemark: true };
  });
}

/** The log has the text and the parsed rules, so very many short rules can exceed its limit within the other limits. */
function sizeIssues(text: string, document: PolicyDocument): readonly PolicyIssue[] {
  const { policyBytesMax } = ledgerLimits;
  const bytes = policyBytes(text, document);
  if (bytes <= policyBytesMax) return [];
  const message = `the file and its rules take up ${bytes} bytes in the log; the limit is ${policyBytesMax}. Replace rules for individual users or hosts with rules for groups.`;
  return [{ line: 1, message }];
}
