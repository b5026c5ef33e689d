/** Something in a statement that the vendor should ask the customer about. */
export interface Finding {
  /** The finding's stable code. docs/reference/statement.md explains each one. */
  readonly code:
    | 'INCOMPLETE'
    | 'GAP'
    | 'OVERLAP'
    | 'CHAIN_BROKEN'
    | 'SECOND_INSTANCE'
    | 'UNKNOWN_LICENSE'
    | 'REVOKED'
    | 'BEYOND_LICENSE'
    | 'INCIDENT'
    | 'CLOCK_AHEAD';
  /** A human-readable description of the finding. */
  readonly message: string;
}

/** An instant to the minute: `2026-11-24 08:30 UTC`. */
export const minuteText = (instant: string): string => `${instant.slice(0, 16).replace('T', ' ')} UTC`;
