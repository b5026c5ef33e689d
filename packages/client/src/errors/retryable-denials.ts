import type { DenialCode } from '@lic/core';

/** The denials that `denialCodes` marks as retryable. Importing that table would add all its texts to every web page. */
export const retryableDenials: ReadonlySet<string> = new Set<DenialCode>([
  'NO_SEATS',
  'RESERVED',
  'CHANGES_USED',
  'WAIT_OVER',
  'NOT_STARTED',
  'NOT_OPEN_YET',
  'STATE_DIFFERS',
  'OTHER_INSTANCE',
  'QUEUE_FULL',
  'TOO_MANY_GRANTS',
  'TOO_MANY_SESSIONS',
  'BORROW_LIMIT',
  'TOO_MANY_BORROWS',
  'USED_UP',
  'TOO_MANY_CONSUMPTIONS',
]);
