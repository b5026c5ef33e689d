// Decides with which data a server of a signed move begins. All functions are pure, and arrive.ts carries them out.

/** What a machine has, once the license of its move is signed. */
export interface ArrivalFacts {
  readonly rank: number;
  /** Whether the backup that this machine has taken for the move waits to be restored. */
  readonly hasHostedBackup: boolean;
  /** Whether the server's data directory has a ledger, or a part of one. */
  readonly hasLedger: boolean;
  /** Whether the command has `--backup`. */
  readonly hasGivenBackup: boolean;
}

/** Where the server's data comes from. With `missing`, the server must not be configured. */
export type DataSource = 'firstServer' | 'hostedBackup' | 'dataDirectory' | 'givenBackup' | 'missing';

export function planArrival({ rank, hasHostedBackup, hasLedger, hasGivenBackup }: ArrivalFacts): DataSource {
  if (rank > 1) return 'firstServer';
  // A restore ends by moving the backup away, so a ledger beside it may be incomplete.
  if (hasHostedBackup) return 'hostedBackup';
  if (hasLedger) return 'dataDirectory';
  // An empty rank 1 would form a triad without the borrows, and without the wait for the hosted server's leases.
  return hasGivenBackup ? 'givenBackup' : 'missing';
}

/** Whether a machine finishes the move, rather than replacing a server as on any triad. Rank 0 is not in the license. */
export function finishesMove({ rank, haveOthersData }: { rank: number; haveOthersData: boolean }): boolean {
  // Rank 1 may come back to servers that have the data, as after the loss of its disk.
  return rank === 1 ? !haveOthersData : rank > 1;
}
