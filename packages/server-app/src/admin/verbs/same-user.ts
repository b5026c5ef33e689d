import type { Ledger } from '@lic/core';

/** The form of a name that is equal for all spellings of one user. */
export const userKeyIn = (ledger: Pick<Ledger, 'userKey'>, user: string): string => ledger.userKey?.(user) ?? user;

/** Returns a test for the spellings of one user. Without a user, every name passes. */
export function spellingsOf(ledger: Pick<Ledger, 'userKey'>, user: string | undefined): (name: string) => boolean {
  if (user === undefined) return () => true;
  const key = userKeyIn(ledger, user);
  return (name) => userKeyIn(ledger, name) === key;
}
