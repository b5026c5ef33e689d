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
 * Every code that a denial can have. Types, `lic explain`, the client's `retryable` and the table in
 * docs/reference/denials.md (`LIC_GENERATE=1`) are derived from this table. Codes are stable: scripts name them.
 */
export const denialCodes = {
  NO_SEATS: {
    source: 'license',
    field: 'count',
    retryable: true,
    needsSeats: true,
    explanation: 'Too few seats are free for this checkout. Wait in the queue, or ask one of the holders to check in.',
  },
  RESERVED: {
    source: 'policy',
    retryable: true,
    needsSeats: true,
    explanation: 'The policy keeps the seats that are free for others. Wait in the queue, or ask the administrator.',
  },
  MAX_REACHED: {
    source: 'policy',
    explanation:
      'The limit of the policy is reached, so waiting cannot help. Check a seat in, or ask the administrator.',
  },
  EXCLUDED: {
    source: 'policy',
    explanation: 'The policy excludes this client from the feature. Ask the administrator.',
  },
  NOT_INCLUDED: {
    source: 'policy',
    explanation: 'The policy allows the feature only for the clients that it lists. Ask the administrator.',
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
    explanation: 'No seat became free before the wait timed out.',
  },
  COUNT_TOO_HIGH: {
    source: 'license',
    field: 'count',
    explanation: 'More seats were asked for than are licensed, so waiting cannot help.',
  },
  UNKNOWN_FEATURE: {
    source: 'license',
    field: 'name',
    explanation: 'The license in force has no feature of this name.',
  },
  VERSION_NOT_LICENSED: {
    source: 'license',
    field: 'version',
    explanation: 'The feature is licensed in lower versions only.',
  },
  RELEASE_NOT_COVERED: {
    source: 'license',
    field: 'supportedUntil',
    explanation:
      'This release of the product is newer than the maintenance period. Use an older one, or ask the vendor to extend the maintenance.',
  },
  NOT_STARTED: {
    source: 'license',
    field: 'startsAt',
    retryable: true,
    needsSeats: true,
    explanation: 'The licensed period of the feature has not begun.',
  },
  EXPIRED: {
    source: 'license',
    field: 'expiresAt',
    explanation: 'The licensed period of the feature is over: the vendor has to renew the license.',
  },
  NOT_OPEN_YET: {
    source: 'server',
    field: 'opening',
    states: 'one longest hold after the servers were formed or recovered',
    retryable: true,
    explanation:
      'The servers were just set up or recovered, and wait until seats that were granted before have expired.',
  },
  STATE_DIFFERS: {
    source: 'server',
    field: 'stateHash',
    states: 'the same on all servers',
    retryable: true,
    explanation:
      'Two servers have different states, and the third is needed to decide. The administrator has to start it.',
  },
  OTHER_INSTANCE: {
    source: 'server',
    field: 'instance',
    states: 'one instance of a license grants',
    retryable: true,
    explanation:
      'Other servers grant the seats of this license, from other data. The administrator has to keep one of the two: see lic status.',
  },
  QUEUE_FULL: {
    source: 'server',
    field: 'queuePerFeatureMax',
    retryable: true,
    needsSeats: true,
    explanation: 'Too many checkouts wait for this feature already.',
  },
  TOO_MANY_GRANTS: {
    source: 'server',
    field: 'grantsPerSessionMax',
    retryable: true,
    explanation: 'This client holds and waits for as many checkouts as one client may.',
  },
  TOO_MANY_SESSIONS: {
    source: 'server',
    field: 'sessionsMax',
    retryable: true,
    explanation: 'The servers have as many clients as they may have at one time.',
  },
  INVALID_REQUEST: {
    source: 'server',
    field: 'request',
    states: 'what a checkout may ask for',
    explanation: 'The request has an invalid value, such as a fractional count.',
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
    explanation: 'Borrow it for a shorter time.',
  },
  BORROW_LIMIT: {
    source: 'license',
    field: 'borrow.countMax',
    retryable: true,
    explanation:
      'The limit for borrowed seats is reached. Wait until one is returned, or check the feature out instead.',
  },
  TOO_MANY_BORROWS: {
    source: 'server',
    field: 'borrowsMax',
    retryable: true,
    explanation: 'The servers have as many borrows as they may have at one time.',
  },
  METERED: {
    source: 'license',
    field: 'metered',
    explanation: 'The feature is metered: consume its units (lic consume).',
  },
  NOT_METERED: {
    source: 'license',
    field: 'metered',
    explanation: 'Check it out instead.',
  },
  USED_UP: {
    source: 'license',
    field: 'count',
    retryable: true,
    explanation: 'Too few units are left: ask for fewer, or the vendor for more.',
  },
  TOO_MANY_CONSUMPTIONS: {
    source: 'server',
    field: 'consumptionsMax',
    retryable: true,
    explanation:
      'The servers remember each consumption for some minutes, and that limit is reached. Consume several units at once.',
  },
  KEY_REMOVED: {
    source: 'server',
    field: 'personalKey',
    states: 'a removed key takes no seats',
    explanation: 'The administrator has removed the key. Ask the administrator for a new one.',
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
    explanation: 'The administrator has replaced the key. Enter the new one.',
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
    explanation: 'The program started under another name than that of its personal key. Restart the program.',
  },
} as const satisfies Record<string, DenialCodeEntry>;

export type DenialCode = keyof typeof denialCodes;
