/** Limits of name lookups. */
export const lookupLimits = {
  /** How long a dial waits for the resolver: glibc asks three name servers twice, for 5 s each. */
  lookupMsMax: 30_000,
  /** How long a dial waits if the name has a previous answer. A lookup that takes longer is slow. */
  waitMs: 200,
  /** How long the answer of a slow lookup is used without asking again. */
  slowAnswerMs: 10_000,
  /**
   * How long the lookup of a name that nobody needs yet is delayed, unless the resolver is quick. A running lookup
   * would delay Node's exit.
   */
  prefetchDelayMs: 30_000,
  /** How many answers are kept. */
  names: 1_024,
} as const;
