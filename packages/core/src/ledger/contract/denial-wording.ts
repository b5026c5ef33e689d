import type { Denial } from './denial.ts';
import { type DenialCode, denialCodes } from './denial-codes.ts';
import { wordedText } from './stored-wording.ts';

// The ledger stores the message of a denial to answer repeats, so the state hash covers it. All releases must therefore
// store the same text, and better wording is applied only when a message is shown.

/** The stored explanations of those codes for which users see a different explanation. Never change them. */
const storedExplanations: Partial<Record<DenialCode, string>> = {
  NO_SEATS: 'Too few seats are free for this checkout. Wait in the queue, or ask one of the holders to check in.',
  RESERVED: 'The policy keeps the seats that are free for others. Wait in the queue, or ask the administrator.',
  MAX_REACHED: 'The policy lets have no more at one time: check one in, or ask the administrator. Waiting cannot help.',
  EXCLUDED: 'The policy does not let this checkout have the feature: ask the administrator.',
  NOT_INCLUDED: 'The policy lets only those have the feature whom it names: ask the administrator.',
  NOT_NAMED:
    'The seats are for named users, and this user is none of them: an administrator can give a seat to another user (lic name).',
  CHANGES_USED: 'The license lets so many seats go to other users in each period, and no more.',
  WAIT_OVER: 'No seat came free within the time that the checkout was ready to wait.',
  COUNT_TOO_HIGH: 'More seats were asked for than are licensed, so waiting cannot help.',
  UNKNOWN_FEATURE: 'The license in force has no feature of this name.',
  VERSION_NOT_LICENSED: 'The feature is licensed in lower versions only.',
  RELEASE_NOT_COVERED:
    'The maintenance covers releases of the product up to a date: use one from before, or ask the vendor to extend it.',
  NOT_STARTED: 'The licensed period of the feature has not begun.',
  EXPIRED: 'The licensed period of the feature is over: the vendor has to renew the license.',
  NOT_OPEN_YET:
    'The servers were formed anew, or recovered, and wait until nobody can hold a seat from before: checkouts open after one longest hold.',
  STATE_DIFFERS:
    'The state of two servers differs, and no third one shows which is right: nothing is granted until it is started. The administrator has to see to it.',
  OTHER_INSTANCE:
    'Other servers grant the seats of this license, from other data. The administrator has to keep one of the two: see lic status.',
  QUEUE_FULL: 'Too many checkouts wait for this feature already.',
  TOO_MANY_GRANTS: 'This client holds and waits for as many checkouts as one client may.',
  TOO_MANY_SESSIONS: 'The servers have as many clients as they may have at one time.',
  INVALID_REQUEST: 'The checkout asks for something that does not exist, such as half a seat.',
  BORROW_NOT_LICENSED: 'The license does not let it be borrowed: check it out instead, or ask the vendor.',
  BORROW_NOT_ALLOWED: 'The policy says who may borrow the feature: check it out instead, or ask the administrator.',
  BORROW_TOO_LONG: 'Borrow it for a shorter time.',
  BORROW_LIMIT: 'As many seats are borrowed as may be: wait until one is returned, or check it out instead.',
  TOO_MANY_BORROWS: 'The servers have as many borrows as they may have at one time.',
  METERED: 'It has units that are used up, and nothing that could be held: consume them (lic consume).',
  NOT_METERED: 'Check it out instead.',
  USED_UP: 'Too few units are left: ask for fewer, or the vendor for more.',
  TOO_MANY_CONSUMPTIONS:
    'The servers remember each for some minutes, and have no room for more: use several units at once.',
  KEY_REMOVED: 'The administrator has removed the key. Ask the administrator for a new one.',
  KEY_REPLACED: 'The administrator has replaced the key. Enter the new one.',
  KEY_OTHER_USER: 'The program started under another name than that of its personal key. Restart the program.',
};

/** The end of a denial's message in the ledger. */
export function storedExplanation(code: DenialCode): string {
  return storedExplanations[code] ?? denialCodes[code].explanation;
}

/** Converts a denial's stored message to the wording that users see. Mask names first: masking matches stored text. */
export function wordedDenial(denial: Denial): Denial {
  const { code, message } = denial;
  return { ...denial, message: wordedText(message.replace(storedExplanation(code), denialCodes[code].explanation)) };
}
