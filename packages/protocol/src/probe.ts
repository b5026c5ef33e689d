/**
 * A heartbeat of a session that does not exist. Every server refuses it without writing to its log, and the refusal
 * shows an idle client that the server is alive. No session's heartbeats reach this number.
 */
export const probeMessage = {
  t: 'heartbeat',
  session: 'AAAAAAAAAAAAAAAAAAAAAA',
  epoch: 1,
  number: 2_147_483_647,
} as const;
