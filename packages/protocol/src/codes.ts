/**
 * Codes of `error` messages, and whether a retry at this or another server can help. Denials have their own table,
 * `denialCodes` in @lic/core.
 */
export const errorCodes = {
  /** Not JSON, not a known message, or a field out of bounds; `details.path` names it. */
  BAD_MESSAGE: { retryable: false },
  /** No protocol version in common; `details` has those of the server. */
  PROTOCOL_UNSUPPORTED: { retryable: false },
  /** A first message other than `hello`, or a second `hello`. */
  HELLO_EXPECTED: { retryable: false },
  /** This server is not the leader; `control` names the leader, if known. */
  NOT_IN_CONTROL: { retryable: true },
  /** No majority is reachable: grants stay, and new ones must wait. */
  NO_QUORUM: { retryable: true },
  /** The server is starting or stopping, or the triad is forming. */
  NOT_READY: { retryable: true },
  /** Too many requests in a burst. */
  BUSY: { retryable: true },
  /** The outcome is unknown: repeat the request with the same `seq` to learn it. */
  UNKNOWN: { retryable: true },
  /** The session, or the result of this request, has ended. */
  ENDED: { retryable: false },
  /** The session is bound to a newer connection. */
  SUPERSEDED: { retryable: false },
  /** The session is unknown, and this is not its first request. */
  UNKNOWN_SESSION: { retryable: false },
  /** The session is not bound to this connection: resume first. */
  RESUME: { retryable: true },
  /** A wrong secret, an unknown grant, or a skipped sequence number. */
  REFUSED: { retryable: false },
  /** The admin token is missing or wrong. */
  UNAUTHORIZED: { retryable: false },
  /** The configuration does not let this web page connect, or make administrative requests. */
  ORIGIN_REFUSED: { retryable: false },
  /** Hosted seats: the hello has no valid proof of access. The refusal is unsigned, so it is never final. */
  ACCESS_REFUSED: { retryable: true },
  /** An administrative verb failed; `details.reason` has a more specific code. */
  ADMIN_FAILED: { retryable: false },
  /** A reload would replace more than one server, or a second one before the first has joined. */
  ONE_SERVER_AT_A_TIME: { retryable: false },
  /** A server refused a change of licenses; the message has the reason. */
  LICENSE_REFUSED: { retryable: false },
  /** The server works: there is nothing to repair. */
  REPAIR_NOT_NEEDED: { retryable: false },
  /** A repair might destroy the last good copy, or would not help. */
  REPAIR_NOT_POSSIBLE: { retryable: true },
  /** A borrow can't be returned or shown; `details.reason` has a more specific code. */
  BORROW_REFUSED: { retryable: false },
  /** The triad has already formed. */
  FORM_NOT_NEEDED: { retryable: false },
  /** Forming a triad by command needs exactly two servers that are able to form it. */
  FORM_NOT_POSSIBLE: { retryable: true },
  /** There is a quorum, or another server can restore it. */
  RECOVER_NOT_NEEDED: { retryable: false },
  /** This server has no data to continue from, or another server is stalled. */
  RECOVER_NOT_POSSIBLE: { retryable: false },
  /** The server has too many connections and closes this one. */
  TOO_MANY_CONNECTIONS: { retryable: true },
  /** A bug in the server; its log has the details. */
  INTERNAL: { retryable: true },
} as const satisfies Record<string, { readonly retryable: boolean }>;

export type ErrorCode = keyof typeof errorCodes;
