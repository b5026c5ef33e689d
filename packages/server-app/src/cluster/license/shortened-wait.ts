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
