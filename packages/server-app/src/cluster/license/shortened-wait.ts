import { LicError } from '@lic/interfaces';

/** The refusal of a license that would shorten the wait after forming or a recovery (guarantee M5 Recovery). */
export function shortenedWait(): LicError {
  return new LicError(
    'LICENSE_REFUSED',
    'This license has shorter leases, so loading it now would cut short the waiting period that follows triad formation or recovery. ' +
      'Load the license after that waiting period, or after you have upgraded all servers and finalized the upgrade. `lic status` shows when the waiting period ends.',
    { details: { reason: 'SHORTENS_WAIT' } },
  );
}

/** The refusal of a license that would shorten the wait for a rival's seats (guarantee M9 One instance grants). */
export function shortenedWaitForRival(): LicError {
  return new LicError(
    'LICENSE_REFUSED',
    'This license has shorter leases, so loading it now would cut short the wait for the seats that another instance has granted. ' +
      'Load the license once the servers of that instance have rejoined, or after `lic recover --other-gone`. `lic status` lists the steps.',
    { details: { reason: 'SHORTENS_WAIT' } },
  );
}
