import { type AdminRole, ledgerLimits } from '@lic/core';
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

/** As in `adminNamePattern`. */
const nameCharsMax = 64;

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
  const name = nameFrom(claimAt(claims, nameClaim)) ?? nameFrom(subject) ?? 'unnamed';
  const values: readonly unknown[] = [claimAt(claims, rolesClaim)].flat();
  const role = preferred.find((one) => roles[one]?.some((value) => values.includes(value)));
  if (role === undefined) throw new LicError('NO_ROLE', `${name} has no role here. ${whyNoRole(claims, rolesClaim)}`);
  return { name, subject, role };
}

/** A claim's own name may have dots, as in `https://example.com/roles`. */
function claimAt(claims: unknown, path: string): unknown {
  if (typeof claims !== 'object' || claims === null) return undefined;
  const entries: [string, unknown][] = Object.entries(claims);
  const whole = entries.find(([name]) => name === path);
  if (whole !== undefined) return whole[1];
  return entries
    .filter(([name]) => path.startsWith(`${name}.`))
    .map(([name, inner]) => claimAt(inner, path.slice(name.length + 1)))
    .find((value) => value !== undefined);
}

/** Replaces the characters that the name of an administrator can't have. */
function nameFrom(claim: unknown): string | undefined {
  if (typeof claim !== 'string') return undefined;
  const allowed = claim.normalize().replaceAll(/[^\p{L}\p{N}._@-]/gu, '_');
  return /[\p{L}\p{N}](.*[\p{L}\p{N}])?/u.exec([...allowed].slice(0, nameCharsMax).join(''))?.[0];
}

function whyNoRole(claims: VerifiedToken['claims'], rolesClaim: string): string {
  if (claimAt(claims, rolesClaim) !== undefined)
    return `No value of the claim "${rolesClaim}" is listed in \`signIn.roles\` of the servers.`;
  // Entra ID does this beyond 200 groups.
  if (claimAt(claims['_claim_names'], rolesClaim) !== undefined)
    return `The provider left out the claim "${rolesClaim}", because it has too many values. Use app roles, or send only the groups that are assigned to the application.`;
  return `The token has no claim "${rolesClaim}", only ${Object.keys(claims).sort().join(', ')}.`;
}
