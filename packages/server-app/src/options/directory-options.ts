import type { Directory } from '@lic/interfaces';

/** Where the members of the policy's directory groups come from. */
export interface DirectoryOptions {
  readonly source: Directory;
  /** The pause between the end of one sync and the start of the next, ms. */
  readonly everyMs: number;
}
