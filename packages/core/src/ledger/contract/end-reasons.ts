/**
 * Why a grant, a queue entry or a session ended. The names are stable. Snapshots store the position in this list: only
 * ever append.
 */
export const endReasons = [
  'checkedIn',
  'reclaimed',
  'disconnected',
  'revoked',
  'removed',
  'idle',
  'expired',
  'sessionEnded',
  'superseded',
  'recovered',
] as const;

/**
 * Why a grant, a queue entry or a session ended. The names are stable.
 *
 * - `checkedIn`: the client checked the seats in.
 * - `reclaimed`: the client was silent for longer than its lease allows, or its process has ended.
 * - `disconnected`: the client's connection was closed, and the feature has `reclaim: disconnect`.
 * - `revoked`: an administrator revoked the grant, or freed its named seat.
 * - `removed`: an administrator removed the holder, or the license no longer covers the grant.
 * - `idle`: the grant was idle for longer than the policy allows.
 * - `expired`: the feature expired.
 * - `sessionEnded`: the client ended its session.
 * - `superseded`: another client took the session or the booking over.
 * - `recovered`: the servers lost the session in a recovery.
 */
export type EndReason = (typeof endReasons)[number];

/** Why an id can't be used any more. `denied`: the session never began, because its first request obtained nothing. */
export type SessionEnd = EndReason | 'denied';
