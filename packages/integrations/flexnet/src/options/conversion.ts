import type { Groups } from './groups.ts';
import type { PolicyDraft } from './policy-draft.ts';

/** The properties of a line that all keywords share. */
export interface Conversion {
  readonly line: number;
  /** In upper case. */
  readonly keyword: string;
  readonly features: readonly string[];
  readonly draft: PolicyDraft;
  readonly groups: Groups;
  /**
   * Adds a note on a difference between the options file and the policy. `line` defaults to the line being converted.
   */
  readonly addNote: (why: string, line?: number) => void;
  /** The line is for some licenses of the features only (`VERSION=2.0`), which a policy can't express. */
  readonly isPartial: boolean;
}
