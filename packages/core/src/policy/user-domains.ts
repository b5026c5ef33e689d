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

/** A name without its prefix, and without its suffix too. `AzureAD\ann@example.com` has both. */
export function withoutQualifiers(user: string): readonly [withoutPrefix: string, login: string] {
  const rest = user.slice(user.lastIndexOf('\\') + 1);
  return [rest, rest.replace(/@.*/s, '')];
}
