/** The kinds of records. The numbers are also tags in snapshots, so they never change. */
export const kinds = {
  pool: 0,
  session: 1,
  endedSession: 2,
  grant: 3,
  queued: 4,
  result: 5,
  linger: 6,
  borrow: 7,
  meter: 8,
  namedSeat: 9,
  consumption: 10,
  denied: 11,
  lapsedBorrow: 12,
} as const;

/** The kinds of records in a snapshot before ledger version 5. */
export const firstKinds = [
  kinds.pool,
  kinds.session,
  kinds.endedSession,
  kinds.grant,
  kinds.queued,
  kinds.result,
] as const;

/** The fields common to all records. */
export interface RecordBase {
  /** The record's serial number. Serials are unique across all kinds, and increase in the order of creation. */
  readonly serial: number;
  /** The record has changed since the last update of the hash, and is left out of the hash until the next update. */
  isDirty: boolean;
  /** False once the record has been deleted from its table. */
  isLive: boolean;
}
