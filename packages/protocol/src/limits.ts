import { policyLimits } from '@lic/core';

/** Limits of the client protocol. An error names the limit that a message exceeds. */
export const protocolLimits = {
  /** A client message, UTF-8. The longest are a policy, and a borrow token with its license. */
  messageBytesMax: 512 * 1024,
  /** Objects, arrays and their members in a client message. A heartbeat with 10 000 idle grants has 30 000. */
  messagePartsMax: 32_768,
  /** Nesting depth of a client message. */
  messageDepthMax: 16,
  /**
   * An administrator's `reload` or `licenseAdd`, with whole licenses: the only longer messages. The server checks its
   * token before parsing it, so that others can't keep the server busy with long messages.
   */
  reloadBytesMax: 2 * 1024 * 1024,
  /**
   * A server message, UTF-8: the answer to `resume` lists up to `grantsMax` grants. The same as the frame limit of the
   * transports.
   */
  answerBytesMax: 16 * 1024 * 1024,
  /** A policy file. */
  policyCharsMax: policyLimits.charsMax,
  nameCharsMax: 128,
  /** A day. */
  waitMsMax: 86_400_000,
  /** 366 days. */
  borrowMsMax: 31_622_400_000,
  /** The longest validity of an administrator's role, if it expires at all: ten years. */
  rightMsMax: 316_224_000_000,
  countMax: 1_000_000,
  /** Features of one checkout besides its first. */
  moreFeaturesMax: 31,
  /** Grants in one list. */
  grantsMax: 10_000,
  /** An identity provider's redirect query, or the ticket of a device sign-in. */
  signInCharsMax: 8_192,
  /** A receipt, characters. */
  receiptCharsMax: 512,
} as const;

/** The protocol versions that this package supports. The highest common version is used. */
export const protocolVersions = { min: 1, max: 3 } as const;
