import type { VerifiedToken } from '@lic/interfaces';

/** As in `adminNamePattern`. */
const nameCharsMax = 64;

/** The name that a person's actions are recorded under. A token without the claim is named by its subject. */
export function nameIn({ subject, claims }: Pick<VerifiedToken, 'subject' | 'claims'>, nameClaim: string): string {
  return nameFrom(claimAt(claims, nameClaim)) ?? nameFrom(subject) ?? 'unnamed';
}

/** Reads a claim. Dots lead into objects, but a claim's own name may have dots, as in `https://example.com/roles`. */
export function claimAt(claims: unknown, path: string): unknown {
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

/** Explains why a token gives no role. `setting` names the place that maps claims to roles. */
export function whyNoRole(claims: VerifiedToken['claims'], rolesClaim: string, setting: string): string {
  if (claimAt(claims, rolesClaim) !== undefined)
    return `No value of the claim "${rolesClaim}" is listed in ${setting}.`;
  // Entra ID does this beyond 200 groups.
  if (claimAt(claims['_claim_names'], rolesClaim) !== undefined)
    return `The provider omitted the claim "${rolesClaim}" because it has too many values. Use app roles, or send only the groups that are assigned to the application.`;
  return `The token has no claim "${rolesClaim}". Its claims are ${Object.keys(claims).sort().join(', ')}.`;
}
