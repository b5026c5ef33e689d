/** Timing of event streams and of requests for seats. The limits of HTTP clients are in `@lic/overload`. */
export const httpTiming = {
  /** The time between two events of a stream. */
  eventEveryMs: 1_000,
  /** How long a request for seats waits for each reply of the leader. */
  replyMsMax: 10_000,
  /** How long one request waits in a queue. Proxies end requests that are silent for much longer. */
  queuedMsMax: 15_000,
  /** How long after `QUEUED` a freed seat still goes to that checkout, while its caller asks again. */
  positionKeptMs: 3_000,
} as const;
