/** Bounds of a status report. Sizes are characters of JSON. What exceeds one is flagged, and a query lists it. */
export const statusLimits = {
  grantsMax: 1_000,
  grantCharsMax: 512 * 1024,
  /** All pools, without their reservations. About 20 000 pools fit, or 10 000 with the longest names. */
  poolCharsMax: 3 * 1024 * 1024,
  /** The reservations of all pools together, since a rule for every feature appears in each pool. */
  reservationCharsMax: 256 * 1024,
  /** A page of the query `pools` ends with the row that reaches this size. */
  pageCharsMax: 1024 * 1024,
  /** The shortest time between two reports, ms. */
  everyMs: 100,
} as const;

/** The size of a value in a JSON array. */
export function charsOf(value: object): number {
  return JSON.stringify(value).length + 1;
}
