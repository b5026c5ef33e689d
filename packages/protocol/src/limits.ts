import { policyLimits } from '@lic/core/internal';

/** Limits of the client protocol. An error names the limit that a message exceeds. */
export const protocolLimits = {
  /** The maximum size of a client message in UTF-8. The longest is a borrow token with its license. */
  messageBytesMax: 512 * 1024,
  /**
   * The maximum number of objects, arrays and their members in a client message. A heartbeat with 10 000 idle grants
   * has 30 000.
   */
  messagePartsMax: 32_768,
  /** The maximum nesting depth of a client message. */
  messageDepthMax: 16,
  /**
   * The maximum size of an administrator's message, which may contain a whole policy. Only these may exceed
   * `messageBytesMax`. The server checks the sender before it parses such a message, so that others can't keep it busy
   * with long messages.
   */
  adminBytesMax: 6 * 1024 * 1024,
  /** The maximum size of the licenses in a `reload` or `licenseAdd`. */
  reloadBytesMax: 2 * 1024 * 1024,
  /**
   * The maximum size of a server message in UTF-8, which equals the frame limit of the transports. The answer to
   * `resume` lists all grants of a session.
   */
  answerBytesMax: 16 * 1024 * 1024,
  /** The maximum length of a policy file. */
  policyCharsMax: policyLimits.charsMax,
  nameCharsMax: 128,
  /** The maximum length of the label of a checkout or a consumption. */
  labelCharsMax: 256,
  /** The longest wait in a queue: one day. */
  waitMsMax: 86_400_000,
  /** The longest borrow: 366 days. */
  borrowMsMax: 31_622_400_000,
  /** The longest validity of an administrator's role, if it expires at all: ten years. */
  rightMsMax: 316_224_000_000,
  /** The maximum number of names in one request about personal keys. */
  usersPerRequestMax: 500,
  countMax: 1_000_000,
  /** The maximum number of features in one checkout, besides its first. */
  moreFeaturesMax: 31,
  /** The maximum number of grants in one list of a client's message. */
  grantsMax: 10_000,
  /** The maximum length of an identity provider's redirect query, or of the ticket of a device sign-in. */
  signInCharsMax: 8_192,
  /** The maximum length of a receipt. */
  receiptCharsMax: 512,
  /** The maximum number of processes in one question to a client. */
  processesMax: 32,
  /** The highest process id. */
  processIdMax: 2 ** 31 - 1,
} as const;

/** The protocol versions that this package supports. The highest common version is used. */
export const protocolVersions = { min: 1, max: 3 } as const;
