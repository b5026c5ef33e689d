import { foldCase } from './fold-case.ts';

/** Whether a user's name has a domain or a machine in it, as `EXAMPLE\ann` and `ann@example.com` have. */
export function isQualified(user: string): boolean {
  return user.includes('\\') || user.includes('@');
}

/** The parts of a name with exactly one qualifier. */
export function splitUser(user: string): { readonly login: string; readonly domain: string } | undefined {
  const [first, second, ...more] = user.split(/[\\@]/);
  if (!first || !second || more.length > 0) return undefined;
  return user.includes('@') ? { login: first, domain: second } : { login: second, domain: first };
}

/** A name without its domain, if that is among these folded ones. `EXAMPLE\*` stays, since `*` means everybody. */
export function withoutListedDomain(domains: readonly string[], user: string): string {
  const parts = domains.length === 0 ? undefined : splitUser(user);
  const isListed = parts !== undefined && parts.login !== '*' && domains.includes(foldCase(parts.domain));
  return isListed ? parts.login : user;
}

/** A name without its prefix, and without its suffix too. `AzureAD\ann@example.com` has both. */
export function withoutQualifiers(user: string): readonly [withoutPrefix: string, login: string] {
  const rest = user.slice(user.lastIndexOf('\\') + 1);
  return [rest, rest.replace(/@.*/s, '')];
}
