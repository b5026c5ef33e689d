/** Exit codes of `lic run` itself. `timeout` and `env` use the same codes, so programs rarely do. */
export const runCodes = {
  /** No seat was granted, or it was permanently lost and the program was stopped. */
  noSeat: 124,
  /** Any other error before the program started. */
  failed: 125,
  /** The program can't be executed. */
  notExecutable: 126,
  /** The program does not exist. */
  notFound: 127,
} as const;
