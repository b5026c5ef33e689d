/** An error in a policy, or a remark on it. */
export interface PolicyIssue {
  /** The issue's line in the file, from 1. */
  readonly line: number;
  readonly message: string;
  /** The rule is valid but has no effect under this license. It may have one under another. */
  readonly isRemark?: true;
}
