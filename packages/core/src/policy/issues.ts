import type { PolicyIssueCause } from './issue-causes.ts';

/** An error in a policy, or a remark on it. */
export interface PolicyIssue {
  /** The issue's line in the file, from 1. */
  readonly line: number;
  readonly message: string;
  /** The rule is valid but has no effect, or only a partial one, under this license. */
  readonly isRemark?: true;
  /** What the message says, as data. Conflicts between rules have one, and most other issues don't. */
  readonly cause?: PolicyIssueCause;
}

/** Limits of a list of issues. A wrong file can have an error at each character, and a message may quote a long key. */
export const issueLimits = { listedMax: 1000, messageCharsMax: 1000 } as const;

/** Shortens a sorted list to {@link issueLimits}. Its last issue then counts those that are left out. */
export function listedIssues(issues: readonly PolicyIssue[]): readonly PolicyIssue[] {
  const { listedMax } = issueLimits;
  if (issues.length <= listedMax) return issues.map(shortened);
  const listed = issues.slice(0, listedMax - 1).map(shortened);
  const message = `and ${issues.length - listed.length} more after this point.`;
  return [...listed, { line: issues[listed.length]!.line, message }];
}

function shortened(issue: PolicyIssue): PolicyIssue {
  const { message } = issue;
  if (message.length <= issueLimits.messageCharsMax) return issue;
  const half = issueLimits.messageCharsMax / 2;
  return { ...issue, message: `${message.slice(0, half - 1)}…${message.slice(-half)}` };
}
