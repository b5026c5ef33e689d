import { LicError } from '@lic/interfaces';
import type { UserVerbs } from './verbs.ts';

/** The error of a server that issues no personal keys. */
export function noPersonalKeys(): LicError {
  return new LicError(
    'ADMIN_FAILED',
    'Personal keys are only for hosted seats. Your own servers ignore them, and go by the name that a client reports. To keep a user out, exclude that name in the policy.',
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
