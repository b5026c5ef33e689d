import type { PolicyDocument } from '../../../policy/document.ts';

// The model's matching of users and hosts, by regular expressions.

const qualifier = /[\\@]/;

/** A user's name with and without its qualifiers. */
export function loginsOf(user: string): readonly string[] {
  return [user, user.replace(/.*\\/, ''), user.replace(/.*\\/, '').replace(/@.*/, '')];
}

/** The name in lower case, without a domain that the policy lists. The model's policies never set `ignoreCase`. */
export function personOf({ domains = [] }: Pick<PolicyDocument, 'domains'>, spelling: string): string {
  const user = spelling.toLowerCase();
  if (domains.length === 0 || !qualifier.test(user)) return user;
  const login = loginsOf(user).at(-1)!;
  const spellings = domains.flatMap((domain) => [`${domain}\\${login}`, `${login}@${domain}`]);
  return login !== '*' && spellings.some((one) => one.toLowerCase() === user) ? login : user;
}

/** Whether a name or a pattern of the policy matches a name. */
export function hasName({ patterns }: PolicyDocument, written: string, name: string): boolean {
  if (patterns !== true || !/[*?]/.test(written)) return written === name;
  const source = written.replaceAll(/[\\.]/g, String.raw`\$&`).replaceAll('?', '.').replaceAll('*', '.*');
  return new RegExp(`^${source}$`, 'u').test(name);
}

/** The same for a user, in a rule that is no exclusion. */
export function isPerson(policy: PolicyDocument, written: string, user: string): boolean {
  const [wanted, person] = [personOf(policy, written), personOf(policy, user)];
  return qualifier.test(wanted)
    ? hasName(policy, wanted, user.toLowerCase())
    : !qualifier.test(person) && hasName(policy, wanted, person);
}
