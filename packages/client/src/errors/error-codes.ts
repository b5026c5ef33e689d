/**
 * The codes of a {@link ClientError}, and for each whether a retry can help.
 *
 * A denied request throws a {@link DenialError} instead, which has the denial's code.
 */
export const clientErrorCodes = {
  /** Servers were reached, but none was in control within `controlWaitMs`. */
  NO_QUORUM: { retryable: true },
  /** No server could be reached within `controlWaitMs`. `details.servers` has the reason for each address. */
  NO_SERVER: { retryable: true },
  /**
   * No server proved that a license of this vendor names it, or a TLS certificate is not the one that its server
   * signed. Servers that `revoked` rules out also fail with this code.
   */
  SERVER_NOT_TRUSTED: { retryable: false },
  /**
   * The license does not cover what a server has granted, so the client has given it back. `details.reason` names the
   * check that failed:
   *
   * - `REQUEST`: the answer has another feature, a lower version or another count than requested.
   * - `FEATURE`, `VERSION`: neither the license nor its packages, suites and tokens have the feature or version.
   * - `RELEASE`: `releasedAt` is after the license's `supportedUntil`.
   * - `EXPIRED`: the grace period ended more than two days ago by this machine's clock.
   * - `BORROW`: the borrow exceeds the license's terms for borrowing.
   * - `COUNT`: this client would hold more than the count plus the overdraft. Shared and suite seats count once.
   */
  NOT_COVERED: { retryable: false },
  /** The product lists the license of a borrow, trial or single seat as revoked, or the key that signed the borrow. */
  LICENSE_REVOKED: { retryable: false },
  /** A server is too old for this client, or has no protocol version in common with it. */
  PROTOCOL_UNSUPPORTED: { retryable: false },
  /**
   * The request has `user` or `project`, and the servers are too old for them, or their upgrade is not finalized.
   * Nothing was sent.
   */
  UPGRADE_REQUIRED: { retryable: false },
  /** This platform can't verify signatures: an old browser, or a page loaded over plain http. */
  CRYPTO_UNSUPPORTED: { retryable: false },
  /** No address is usable from here. For example, a page loaded over https may only connect to `wss:`. */
  ADDRESS_INVALID: { retryable: false },
  /** No license or readable list of servers was found, or a call needs servers and the setting names none. */
  SERVERS_NOT_CONFIGURED: { retryable: false },
  /** The server in control was overloaded, or its disk was full, for as long as the call waited. */
  BUSY: { retryable: true },
  /**
   * The grant of `withLicense` ended before the operation began, so the operation has not run. `details.reason` is the
   * code of the grant's `ended` event.
   */
  GRANT_ENDED: { retryable: false },
  /** The client was closed. */
  CLOSED: { retryable: false },
  /** The server refused the request permanently; `details.code` is the server's code. */
  REFUSED: { retryable: false },
  /** The connection ended after an administrative request was sent: it may have been carried out. */
  UNKNOWN: { retryable: true },
  /** A server did not answer in time. */
  TIMEOUT: { retryable: true },
  /** The peer is not a license server, or has violated the protocol. */
  HANDSHAKE_FAILED: { retryable: true },
  /** An argument is invalid; `details.argument` names it. */
  INVALID_ARGUMENT: { retryable: false },
} as const satisfies Record<string, { readonly retryable: boolean }>;

/** The code of a {@link ClientError}. {@link clientErrorCodes} explains each one. */
export type ClientErrorCode = keyof typeof clientErrorCodes;
