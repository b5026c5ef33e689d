/** Limits of HTTP clients. Those of connections, unread answers and failed attempts are the server's own. */
export const httpLimits = {
  /** Requests that are open at one time, event streams included. The key is the client's address. */
  open: { allMax: 4_096, perKeyMax: 512, crowdedPerKeyMax: 16 },
  /** The same for renewals, checkins, returns and probes, which don't count as `open`: other requests must not cost a seat or a server. */
  essential: { allMax: 4_096, perKeyMax: 512, crowdedPerKeyMax: 16 },
  /** The same for checkouts while they wait in a queue. Further ones keep their place, and are answered `QUEUED` at once. */
  waiting: { allMax: 4_096, perKeyMax: 2_048, crowdedPerKeyMax: 64 },
  /** The bytes sent to all clients together in one turn of the event loop. */
  pieceBytes: 64 * 1024,
  /** A client that takes longer to read a piece is disconnected. */
  pieceMsMax: 30_000,
  /** The time between two events of a stream. */
  eventEveryMs: 1_000,
  /** How long a request for seats waits for each reply of the server in control. */
  replyMsMax: 10_000,
  /** How long one request waits in a queue. Proxies end requests that are silent for much longer. */
  queuedMsMax: 15_000,
  /** How long after `QUEUED` a freed seat still goes to that checkout, while its caller asks again. */
  turnKeptMs: 3_000,
} as const;
