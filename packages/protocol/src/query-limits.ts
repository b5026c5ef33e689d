/** Limits of what a query may ask for. */
export const queryLimits = {
  /** The maximum number of rows in a page. */
  rowsMax: 1_000,
  rowsDefault: 100,
  /** The maximum number of features whose history one request asks for. */
  historiesMax: 200,
  /** The maximum number of clients whose seats under the policy one request asks for. */
  clientsMax: 200,
  /** The maximum number of reservations that are listed for one pool. */
  reservationsMax: 20_000,
  reservationsDefault: 100,
  /** The maximum number of steps in a curve. */
  stepsMax: 2_000,
  stepsDefault: 700,
  /** The maximum number of conditions on the rows of a table. */
  conditionsMax: 8,
} as const;
