import { runtime } from '@lic/runtime';
import { ldapDirectory } from '../ldap-directory.ts';
import type { LdapOptions } from '../options.ts';

export type TestOptions = Omit<LdapOptions, 'runtime'> & Partial<LdapOptions>;

/** Reads a group. Returns its sorted members as `user<nested group` with `!` if disabled, or why there are none. */
export async function readGroup(options: TestOptions, group: string, signal?: AbortSignal) {
  const [reading] = await ldapDirectory({ runtime, ...options }).read([group], signal ?? new AbortController().signal);
  if (reading?.kind !== 'found') return reading?.kind === 'failed' ? reading.reason : reading?.kind;
  return reading.members
    .map(({ user, through, isDisabled }) => `${user}${through ? `<${through}` : ''}${isDisabled ? '!' : ''}`)
    .sort();
}

/** The entries of a group that can't be read. */
export async function unreadableOf(options: TestOptions, group: string) {
  const [reading] = await ldapDirectory({ runtime, ...options }).read([group], new AbortController().signal);
  return reading?.kind === 'found' ? reading.unreadable : reading;
}
