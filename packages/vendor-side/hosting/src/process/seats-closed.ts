import { LicError } from '@lic/interfaces';
import { renewalAdvice } from '../customer/renewal-notices.ts';
import type { SaleState } from './customer-state.ts';

/** The refusal of an administrator's valid secret. Its `reason` keeps the console from blaming that secret. */
export function seatsClosedError(sale: SaleState['name'], renewUrl: string | undefined): LicError {
  return new LicError('UNAUTHORIZED', whyClosed(sale, renewUrl), { details: { reason: 'SEATS_CLOSED' } });
}

function whyClosed(sale: SaleState['name'], renewUrl: string | undefined): string {
  switch (sale) {
    case 'ended':
      return `These hosted seats have ended, so their reports are no longer available. ${renewalAdvice(renewUrl)}`;
    case 'fencing':
    case 'moving':
      return 'These hosted seats are moving to your own servers.';
    case 'movedOut':
      return 'These hosted seats have moved to your own servers. Use the console on those servers.';
    default:
      return 'These hosted seats are closed. Contact the vendor.';
  }
}
