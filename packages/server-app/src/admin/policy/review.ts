import type { LicenseFeature, PolicyDocument } from '@lic/core';
import { listedIssues } from '@lic/core/internal';
import {
  checkPolicy,
  isPolicyInvalid,
  type PolicyCheckOptions,
  type PolicyIssue,
  reviewPolicy,
} from '@lic/core/internal/policy-text';
import { commandBytesMax } from '@lic/interfaces';

/** A policy's text, and the features of the license in force. */
export interface ReviewRequest extends PolicyCheckOptions {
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
export function review({ text, features, ...options }: ReviewRequest): Review {
  try {
    const { document, warnings, directoryLines = new Map<string, number>() } = reviewPolicy(text);
    const issues = [...sizeIssues(text, document), ...checkPolicy(document, features, options)];
    const errors = listedIssues(issues.filter(({ isRemark }) => isRemark !== true));
    const remarks = listedIssues(issues.flatMap(({ isRemark, ...issue }) => (isRemark ? issue : [])));
    return { document, errors, remarks, warnings, directoryLines };
  } catch (error) {
    if (!isPolicyInvalid(error)) throw error;
    return { errors: error.details['issues'] as readonly PolicyIssue[] };
  }
}

/** A log entry has the text and the parsed rules, so very many short rules can exceed it within the other limits. */
function sizeIssues(text: string, document: PolicyDocument): readonly PolicyIssue[] {
  const anyTimeMs = 1e12;
  const bytes = Buffer.byteLength(JSON.stringify({ kind: 'policy', at: anyTimeMs, text, document }));
  if (bytes <= commandBytesMax) return [];
  const message = `the file and its rules take up ${bytes} bytes in the log; the limit is ${commandBytesMax}. Replace rules for individual users or hosts with rules for groups.`;
  return [{ line: 1, message }];
}
