import type { Entry } from 'ldapts';
import type { LdapConnection } from './connection.ts';
import { anyOf, equals, isGroup, valuesOf } from './entries.ts';
import type { LdapOptions } from './options.ts';
import { type Account, type DirectMembers, GroupProblem, type Schema } from './schema.ts';

/** LDAP_CAP_ACTIVE_DIRECTORY_OID, which domain controllers list in their root entry. */
export const activeDirectoryCapability = '1.2.840.113556.1.4.800';

/** The `sAMAccountType` of people. Computers have the object class `user` too. */
const userAccount = '805306368';
/** The bit ACCOUNTDISABLE of `userAccountControl`. */
const disabledFlag = 2;
/** `accountExpires` counts steps of 100 ns from the year 1601. */
const fileTime = { perMs: 10_000, epochMs: Date.UTC(1601, 0, 1) };

/**
 * Finds members by `memberOf`. A group's own `member` lacks those whose primary group it is, and comes in ranges of
 * 1500 values.
 */
export class ActiveDirectorySchema implements Schema {
  readonly groupAttributes = ['primaryGroupToken'];
  readonly nameAttributes = ['cn', 'sAMAccountName'];
  readonly #connection: LdapConnection;
  readonly #userAttribute: string;
  readonly #nowMs: number;

  constructor(connection: LdapConnection, { userAttribute = 'sAMAccountName', runtime }: LdapOptions) {
    this.#connection = connection;
    this.#userAttribute = userAttribute;
    this.#nowMs = runtime.now();
  }

  async membersOf(group: Entry): Promise<DirectMembers> {
    const primary = valuesOf(group, 'primaryGroupToken').map((token) => equals('primaryGroupID', token));
    const attributes = ['objectClass', 'sAMAccountType', 'userAccountControl', 'accountExpires', this.#userAttribute];
    const [accounts, groups]: [Account[], string[]] = [[], []];
    let nameless = 0;
    for await (const entry of this.#connection.search(anyOf([equals('memberOf', group.dn), ...primary]), attributes)) {
      const [user] = valuesOf(entry, this.#userAttribute);
      if (isGroup(entry)) groups.push(entry.dn);
      else if (!valuesOf(entry, 'sAMAccountType').includes(userAccount)) continue;
      else if (user === undefined) nameless++;
      else accounts.push({ user, isDisabled: this.#isDisabled(entry) });
    }
    if (nameless > 0 && accounts.length === 0)
      throw new GroupProblem(`No member of ${group.dn} has the attribute ${this.#userAttribute}.`);
    return { accounts, groups };
  }

  #isDisabled(entry: Entry): boolean {
    const [control = 0, expires = 0] = ['userAccountControl', 'accountExpires'].map((name) =>
      Number(valuesOf(entry, name)[0] ?? 0),
    );
    const hasExpired = expires > 0 && fileTime.epochMs + expires / fileTime.perMs <= this.#nowMs;
    return (control & disabledFlag) !== 0 || hasExpired;
  }
}
