import { type Notice, notice } from '@lic/protocol';
import type { CustomerServerOptions } from './customer-server-contract.ts';

const endedByRenewal = ['FEATURE_ENDING', 'FEATURE_IN_GRACE', 'FEATURE_ENDED'];

/** Says where a hosted customer renews. No full stop follows the URL, so that it can be copied. */
export function renewalAdvice(renewUrl: string | undefined): string {
  return renewUrl === undefined ? 'Ask the vendor to renew the license.' : `Renew at ${renewUrl}`;
}

/** The notice of a customer whose sale has ended. */
export function lapseNotices({ isLapsed, renewUrl }: Pick<CustomerServerOptions, 'isLapsed' | 'renewUrl'>): Notice[] {
  if (isLapsed?.() !== true) return [];
  const advice = renewalAdvice(renewUrl?.());
  return [
    notice('SEATS_LAPSED', 'The license has expired or been cancelled, so no seats can be checked out.', { advice }),
  ];
}

/** The advice of a notice for a hosted customer, who can't load a license file. */
export function hostedAdvice({ code, advice }: Notice, renewUrl: string | undefined): string {
  return endedByRenewal.includes(code) ? renewalAdvice(renewUrl) : advice;
}
