/** A seed that has found a planted bug. */
export interface RecordedSeed {
  readonly seed: number;
  /** Virtual seconds of the run. */
  readonly seconds: number;
  /** How many seeds a search needed. */
  readonly seeds: number;
  /** The violated guarantee. */
  readonly promise: string;
}

/** Keyed by the bug's name. Written by `npm run sim -- --planted-bugs --record`. */
export const plantedSeeds: Readonly<Record<string, RecordedSeed>> = {
  'vote-before-persisted': { seed: 1, seconds: 8, seeds: 1, promise: 'bug' },
  'own-vote-before-persisted': { seed: 1, seconds: 8, seeds: 1, promise: 'bug' },
  'log-not-compared': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'control-before-own-entry': { seed: 3, seconds: 8, seeds: 3, promise: 'I4' },
  'no-check-quorum': { seed: 2, seconds: 8, seeds: 2, promise: 'I1' },
  'amnesiac-votes': { seed: 3, seconds: 8, seeds: 1, promise: 'I8' },
  'rolled-back-votes': { seed: 1, seconds: 8, seeds: 1, promise: 'I8' },
  'ack-before-sync': { seed: 1, seconds: 8, seeds: 1, promise: 'bug' },
  'leader-counts-unsynced': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'old-term-commit': { seed: 1, seconds: 8, seeds: 1, promise: 'bug' },
  'conflict-kept': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'commit-beyond-match': { seed: 3, seconds: 8, seeds: 3, promise: 'I4' },
  'deposed-leader-heard': { seed: 4, seconds: 8, seeds: 4, promise: 'bug' },
  'round-begun-before': { seed: 5, seconds: 8, seeds: 1, promise: 'I1' },
  'read-from-deposed': { seed: 4, seconds: 8, seeds: 4, promise: 'I1' },
  'damage-truncated': { seed: 3, seconds: 8, seeds: 1, promise: 'I8' },
  'write-without-sync': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'failed-sync-ignored': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'failed-write-acknowledged': { seed: 1, seconds: 8, seeds: 1, promise: 'bug' },
  'heartbeat-without-round': { seed: 3, seconds: 8, seeds: 1, promise: 'I3' },
  'answered-while-reclaimed': { seed: 1, seconds: 8, seeds: 1, promise: 'I3' },
  'holds-not-restarted': { seed: 24, seconds: 8, seeds: 2, promise: 'I3' },
  'heard-not-noted': { seed: 1, seconds: 8, seeds: 1, promise: 'I3' },
  'extension-not-held': { seed: 3182511878, seconds: 20, seeds: 1, promise: 'rules' },
  'ending-settled-early': { seed: 1, seconds: 8, seeds: 1, promise: 'I3' },
  'checkin-answered-early': { seed: 1, seconds: 8, seeds: 1, promise: 'I4' },
  'queue-to-unbound': { seed: 508072732, seconds: 20, seeds: 5, promise: 'queue' },
  'head-not-awaited': { seed: 2, seconds: 8, seeds: 1, promise: 'queue' },
  'time-leaps': { seed: 1, seconds: 8, seeds: 1, promise: 'I7' },
  'lease-from-receipt': { seed: 2, seconds: 8, seeds: 1, promise: 'I3' },
  'two-servers-exchanged': { seed: 1, seconds: 8, seeds: 1, promise: 'I1' },
  'resume-takes-a-seat': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'epoch-not-raised': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'older-epoch-served': { seed: 22, seconds: 8, seeds: 16, promise: 'rules' },
  'repeat-runs-again': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'ended-granted-again': { seed: 295262855, seconds: 20, seeds: 3, promise: 'rules' },
  'snapshot-loses-sessions': { seed: 1, seconds: 8, seeds: 1, promise: 'I9' },
  'snapshot-loses-results': { seed: 1, seconds: 8, seeds: 1, promise: 'I9' },
  'revoke-frees-at-once': { seed: 1, seconds: 8, seeds: 1, promise: 'I3' },
  'time-runs-back': { seed: 1, seconds: 8, seeds: 1, promise: 'I7' },
  'hold-below-lease': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'seat-oversold': { seed: 1, seconds: 8, seeds: 1, promise: 'I2' },
  'seat-withheld': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'seat-leaks': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'booked-seat-drawn-twice': { seed: 1, seconds: 6, seeds: 1, promise: 'I2' },
  'borrow-freed-early': { seed: 3, seconds: 8, seeds: 3, promise: 'I3' },
  'borrow-by-wall-clock-alone': { seed: 4, seconds: 8, seeds: 3, promise: 'I3' },
  'returned-while-in-use': { seed: 3, seconds: 8, seeds: 3, promise: 'I3' },
  'borrow-asked-before-it-is-kept': { seed: 1, seconds: 8, seeds: 1, promise: 'I5' },
  'units-oversold': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'counter-forgotten-with-license': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'limits-lost-with-snapshot': { seed: 2, seconds: 8, seeds: 2, promise: 'I9' },
  'exclude-ignored-in-queue': { seed: 3, seconds: 8, seeds: 3, promise: 'rules' },
  'reservation-ignored': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'waiting-not-counted': { seed: 2, seconds: 8, seeds: 2, promise: 'rules' },
  'priority-not-sorted': { seed: 2, seconds: 8, seeds: 2, promise: 'rules' },
  'bookings-not-recounted': { seed: 2, seconds: 8, seeds: 2, promise: 'rules' },
  'policy-widens': { seed: 1, seconds: 8, seeds: 1, promise: 'rules' },
  'license-not-fetched': { seed: 1, seconds: 8, seeds: 1, promise: 'C1' },
  'clock-without-tolerance': { seed: 1, seconds: 8, seeds: 1, promise: 'C1' },
};
