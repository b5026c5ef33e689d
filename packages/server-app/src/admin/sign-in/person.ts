import type { AdminRole } from '@lic/core';
import { claimAt, ledgerLimits, nameIn, whyNoRole } from '@lic/core/internal';
import { LicError, type VerifiedToken } from '@lic/interfaces';
import type { SignInOptions } from '../../options/sign-in-options.ts';

/** Who has signed in. */
export interface Person {
  readonly name: string;
  readonly subject: string;
  readonly role: AdminRole;
}

/** A person with several roles gets the first of these. */
const preferred: readonly AdminRole[] = ['admin', 'operator', 'helpdesk', 'viewer'];

/** Reads the name and the role from a token. Throws `NO_ROLE`, or `SIGN_IN_REFUSED` for an unusable subject. */
export function personOf(
  { subject, claims }: Pick<VerifiedToken, 'subject' | 'claims'>,
  { nameClaim, rolesClaim, roles }: Pick<SignInOptions, 'nameClaim' | 'rolesClaim' | 'roles'>,
): Person {
  if (subject === '' || subject.length > ledgerLimits.subjectCharsMax || /\p{Cs}/u.test(subject))
    throw new LicError(
      'SIGN_IN_REFUSED',
      `The token's subject must have 1 to ${ledgerLimits.subjectCharsMax} characters.`,
    );
  const name = nameIn({ subject, claims }, nameClaim);
  const values: readonly unknown[] = [claimAt(claims, rolesClaim)].flat();
  const role = preferred.find((one) => roles[one]?.some((value) => values.includes(value)));
  if (role !== undefined) return { name, subject, role };
  const why = whyNoRole(claims, rolesClaim, '`signIn.roles` of the servers');
  throw new LicError('NO_ROLE', `${name} has no role on these servers. ${why}`);
}
