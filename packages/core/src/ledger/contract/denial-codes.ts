/** A row of {@link denialCodes}. */
export interface DenialCodeEntry {
  /** The kind of rule that decides. */
  readonly source: 'license' | 'policy' | 'server';
  /** The license field, limit or server state that decides. A policy rule is determined with each denial. */
  readonly field?: string;
  /**
   * The rule's text if a state of the servers causes the denial. If a limit causes it, the text is the limit's value.
   */
  readonly states?: string;
  /** The same request may be granted later. */
  readonly retryable?: boolean;
  /** The request is granted once seats are free. The denial says when, if that is known. */
  readonly needsSeats?: boolean;
  /**
   * The last part of each denial's message. Messages are in the ledger's state, so to reword an explanation, keep the
   * old text in denial-wording.ts.
   */
  readonly explanation: string;
}

/**
 * Every code that a denial can have. Types, `lic explain` and the table in
 * docs/reference/denials.md (`LIC_GENERATE=1`) are derived from this table. Codes are stable: scripts name them.
 */
export const denialCodes = {
  NO_SEATS: {
    source: 'license',
    field: 'count',
    retryable: true,
    needsSeats: true,
    explanation: 'Not enough seats are available. Wait in the queue, or ask one of the holders to check in.',
  },
  RESERVED: {
    source: 'policy',
    retryable: true,
    needsSeats: true,
    explanation: 'The available seats are reserved for others. Wait in the queue, or ask the administrator.',
  },
  MAX_REACHED: {
    source: 'policy',
    explanation: 'Check in a seat, wait if the checkout alone is within the limit, or ask the administrator.',
  },
  EXCLUDED: {
    source: 'policy',
    explanation: 'The policy excludes this client from the feature. Ask the administrator.',
  },
  NOT_INCLUDED: {
    source: 'policy',
    explanation: 'The policy restricts this feature to the clients that it lists. Ask the administrator.',
  },
  NOT_NAMED: {
    source: 'license',
    field: 'named',
    explanation:
      'The feature is licensed for named users, and this user has no seat. An administrator can reassign one (lic name).',
  },
  CHANGES_USED: {
    source: 'license',
    field: 'named.changesMax',
    retryable: true,
    explanation: 'The license limits how often named seats can be reassigned in each period.',
  },
  WAIT_OVER: {
    source: 'license',
    field: 'count',
    retryable: true,
    needsSeats: true,
    explanation: 'No seat became available before the wait timed out.',
  },
  COUNT_TOO_HIGH: {
    source: 'license',
    field: 'count',
    explanation: 'The request exceeds the licensed count, so waiting will not help.',
  },
  UNKNOWN_FEATURE: {
    source: 'license',
    field: 'name',
    explanation: 'No active license contains a feature with this name.',
  },
  VERSION_NOT_LICENSED: {
    source: 'license',
    field: 'version',
    explanation: 'Only earlier versions of this feature are licensed.',
  },
  RELEASE_NOT_COVERED: {
    source: 'license',
    field: 'supportedUntil',
    explanation:
      'Maintenance does not cover this release. Use an older release, or ask the vendor to extend maintenance.',
  },
  NOT_STARTED: {
    source: 'license',
    field: 'startsAt',
    retryable: true,
    needsSeats: true,
    explanation: 'The license for this feature is not valid yet.',
  },
  EXPIRED: {
    source: 'license',
    field: 'expiresAt',
    explanation: 'The license for this feature has expired. Ask the vendor to renew it.',
  },
  NOT_OPEN_YET: {
    source: 'server',
    field: 'opening',
    states: 'one longest hold after the servers were formed or recovered',
    retryable: true,
    explanation: 'The servers were just set up or recovered, and are waiting for any earlier leases to expire.',
  },
  STATE_DIFFERS: {
    source: 'server',
    field: 'stateHash',
    states: 'the same on all servers',
    retryable: true,
    explanation: 'The third server is needed to decide which state is correct. Ask the administrator to start it.',
  },
  OTHER_INSTANCE: {
    source: 'server',
    field: 'instance',
    states: 'one instance of a license grants',
    retryable: true,
    explanation:
      'Another set of servers is serving this license, or was until recently. Ask the administrator to rejoin those servers (see lic status), or to confirm that they are gone with lic recover --other-gone.',
  },
  QUEUE_FULL: {
    source: 'server',
    field: 'queuePerFeatureMax',
    retryable: true,
    needsSeats: true,
    explanation: 'The queue for this feature is full.',
  },
  TOO_MANY_GRANTS: {
    source: 'server',
    field: 'grantsPerSessionMax',
    retryable: true,
    explanation: 'This client has too many active and queued checkouts.',
  },
  TOO_MANY_SESSIONS: {
    source: 'server',
    field: 'sessionsMax',
    retryable: true,
    explanation: 'The servers have reached their session limit.',
  },
  INVALID_REQUEST: {
    source: 'server',
    field: 'request',
    states: 'what a checkout may ask for',
    explanation: 'The request is invalid. Correct it and try again.',
  },
  BORROW_NOT_LICENSED: {
    source: 'license',
    field: 'borrow',
    explanation: 'The license does not allow borrowing this feature. Check it out instead, or ask the vendor.',
  },
  BORROW_NOT_ALLOWED: {
    source: 'policy',
    explanation:
      'The policy does not allow this client to borrow the feature. Check it out instead, or ask the administrator.',
  },
  BORROW_TOO_LONG: {
    source: 'license',
    field: 'borrow.longestSeconds',
    explanation: 'Borrow the feature for a shorter period.',
  },
  BORROW_LIMIT: {
    source: 'license',
    field: 'borrow.countMax',
    retryable: true,
    explanation: 'The borrow limit has been reached. Wait until a seat is returned, or check out the feature instead.',
  },
  TOO_MANY_BORROWS: {
    source: 'server',
    field: 'borrowsMax',
    retryable: true,
    explanation: 'The servers have reached their limit on active borrows.',
  },
  METERED: {
    source: 'license',
    field: 'metered',
    explanation: 'This feature is metered. Use lic consume instead.',
  },
  NOT_METERED: {
    source: 'license',
    field: 'metered',
    explanation: 'This feature is not metered. Check it out instead.',
  },
  USED_UP: {
    source: 'license',
    field: 'count',
    retryable: true,
    explanation: 'Not enough units are left. Request fewer, or ask the vendor for more.',
  },
  TOO_MANY_CONSUMPTIONS: {
    source: 'server',
    field: 'consumptionsMax',
    retryable: true,
    explanation: 'The servers can track only a limited number of recent consumptions. Consume more units per request.',
  },
  KEY_REMOVED: {
    source: 'server',
    field: 'personalKey',
    states: 'a removed key takes no seats',
    explanation: 'The key was removed. Ask the administrator for a new one.',
  },
  KEY_EXPIRED: {
    source: 'server',
    field: 'personalKey',
    states: 'an expired key takes no seats',
    explanation: 'The key has expired. Ask the administrator for a new one.',
  },
  KEY_REPLACED: {
    source: 'server',
    field: 'personalKey',
    states: 'only the newest key of a name takes seats',
    explanation: 'The administrator replaced the key. Enter the new one.',
  },
  KEY_REQUIRED: {
    source: 'server',
    field: 'personalKey',
    states: 'required by the administrator',
    explanation:
      'Each user needs a personal key. Ask the administrator for yours, and enter it in place of the license key.',
  },
  KEY_OTHER_USER: {
    source: 'server',
    field: 'personalKey',
    states: 'a key takes seats only under its own name',
    explanation:
      'The program was started under a user name that does not match its personal key. Restart the program. Only the key of a service can name other users.',
  },
} as const satisfies Record<string, DenialCodeEntry>;

export type DenialCode = keyof typeof denialCodes;
