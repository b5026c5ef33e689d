/** A row of {@link denialCodes}. */
export interface DenialCodeEntry {
  /** What decides. */
  readonly source: 'license' | 'policy' | 'server';
  /** Which field of the license, limit or state of the servers. A rule of the policy is found with the denial. */
  readonly field?: string;
  /** What it says of a state of the servers. That of a limit is its value. */
  readonly states?: string;
  /** The same request may be granted later. */
  readonly retryable?: boolean;
  /** It is granted once seats are free: a denial says when that is known to be. */
  readonly needsSeats?: boolean;
  /** What a person should know. Ends the message of each denial, which is part of the ledger's state: another text needs a new ledger version. */
  readonly explanation: string;
}

/**
 * Every code that a denial can have. Types, `lic explain`, the client's `retryable` and the table in docs/reference/denials.md (`LIC_GENERATE=1`) follow
 * from here. Codes are stable: scripts name them.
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
      'The policy lets have no more at one time: check one in, or ask the administrator. Waiting cannot help.',
  },
  EXCLUDED: {
    source: 'policy',
    explanation: 'The policy does not let this checkout have the feature: ask the administrator.',
  },
  NOT_INCLUDED: {
    source: 'policy',
    explanation: 'The policy lets only those have the feature whom it names: ask the administrator.',
  },
  NOT_NAMED: {
    source: 'license',
    field: 'named',
    explanation:
      'The seats are for named users, and this user is none of them: an administrator can give a seat to another user (lic name).',
  },
  CHANGES_USED: {
    source: 'license',
    field: 'named.changesMax',
    retryable: true,
    explanation: 'The license lets so many seats go to other users in each period, and no more.',
  },
  WAIT_OVER: {
    source: 'license',
    field: 'count',
    retryable: true,
    needsSeats: true,
    explanation: 'No seat came free within the time that the checkout was ready to wait.',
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
      'The maintenance covers releases of the product up to a date: use one from before, or ask the vendor to extend it.',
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
      'The servers were formed anew, or recovered, and wait until nobody can hold a seat from before: checkouts open after one longest hold.',
  },
  STATE_DIFFERS: {
    source: 'server',
    field: 'stateHash',
    states: 'the same on all servers',
    retryable: true,
    explanation:
      'The state of two servers differs, and no third one shows which is right: nothing is granted until it is started. The administrator has to see to it.',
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
    explanation: 'The checkout asks for something that does not exist, such as half a seat.',
  },
  BORROW_NOT_LICENSED: {
    source: 'license',
    field: 'borrow',
    explanation: 'The license does not let it be borrowed: check it out instead, or ask the vendor.',
  },
  BORROW_NOT_ALLOWED: {
    source: 'policy',
    explanation: 'The policy says who may borrow the feature: check it out instead, or ask the administrator.',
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
    explanation: 'As many seats are borrowed as may be: wait until one is returned, or check it out instead.',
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
    explanation: 'It has units that are used up, and nothing that could be held: consume them (lic consume).',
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
    explanation: 'The servers remember each for some minutes, and have no room for more: use several units at once.',
  },
} as const satisfies Record<string, DenialCodeEntry>;

export type DenialCode = keyof typeof denialCodes;
