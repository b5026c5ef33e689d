import { LicError } from '@lic/interfaces';
import type { UserVerbs } from './verbs.ts';

/** The error of a server that issues no personal keys. */
export function noPersonalKeys(): LicError {
  return new LicError(
    'ADMIN_FAILED',
    'Personal keys apply only to seats hosted by the vendor. Self-hosted servers ignore personal keys and use the user name that the client reports. To block a user, exclude that user name in the policy.',
    { details: { reason: 'ONLY_FOR_HOSTED_SEATS' } },
  );
}

const refuse = (): Promise<never> => Promise.reject(noPersonalKeys());

/** The verbs of a server that issues no personal keys. */
export const refusedUserVerbs: UserVerbs = {
  userKeys: refuse,
  userAdd: refuse,
  userRemove: refuse,
  userRequire: refuse,
};
