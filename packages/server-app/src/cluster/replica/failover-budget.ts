/** What a failover needs, from the loss of the leader to the next grant, and how long it may take (guarantee F8 In sync). */
export const failoverBudget = {
  /** The writes that follow each other on the survivors' disks: seven, and three that a busy triad has pending. */
  writes: 10,
  /** The round trips that follow each other, with those of a client's handshakes. */
  roundTrips: 12,
  /** A longer election timeout is the administrator's own choice, and counts only up to this length, ms. */
  detectionMsMax: 1_500,
  /** A checkout looks for a leader for 10 s. The rest is a margin for the timers of clients, ms. */
  totalMs: 9_000,
  /** A failover ends in time even if all of these values hold simultaneously, so no notice names a smaller one. */
  harmless: { writeMs: 500, roundTripMs: 200, pauseMs: 250 },
} as const;
