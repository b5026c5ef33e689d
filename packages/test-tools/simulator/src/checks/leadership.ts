/** A server has become the active leader. */
export interface Leadership {
  readonly server: string;
  readonly term: number;
  readonly atMs: number;
  /** The newest entry that was applied then. */
  readonly index: number;
}
