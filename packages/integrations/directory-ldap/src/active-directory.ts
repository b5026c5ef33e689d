import type { Entry } from 'ldapts';
import type { LdapConnection } from './connection.ts';
import { anyOf, equals, hasClass, isGroup, isUnder, partsOf, valuesOf } from './entries.ts';
import { type LdapOptions, ldapLimits } from './options.ts';
import { type Account, type DirectMembers, GroupProblem, type Schema, type Unreadable } from './schema.ts';

/** LDAP_CAP_ACTIVE_DIRECTORY_OID, which domain controllers list in their root entry. */
export const activeDirectoryCapability = '1.2.840.113556.1.4.800';

/** The `sAMAccountType` of people. Computers have the object class `user` too. */
const userAccount = '805306368';
/** The bit ACCOUNTDISABLE of `userAccountControl`. */
const disabledFlag = 2;
/** `accountExpires` counts steps of 100 ns from the year 1601. */
const fileTime = { perMs: 10_000, epochMs: Date.UTC(1601, 0, 1) };

/**
 * Finds members by `memberOf` and `primaryGroupID`. That search silently omits entries that are hidden, outside the base
 * or in another domain, so it is checked against the group's own `member`.
 */
export class ActiveDirectorySchema implements Schema {
  readonly groupAttributes = ['primaryGroupToken'];
  readonly nameAttributes = ['cn', 'sAMAccountName'];
  readonly #connection: LdapConnection;
  readonly #userAttribute: string;
  readonly #base: string;
  readonly #nowMs: number;

  constructor(connection: LdapConnection, { userAttribute = 'sAMAccountName', base, runtime }: LdapOptions) {
    this.#connection = connection;
    this.#userAttribute = userAttribute;
    this.#base = base;
    this.#nowMs = runtime.now();
  }

  async membersOf(group: Entry): Promise<DirectMembers> {
    const [accounts, groups, unreadable]: [Account[], string[], Unreadable[]] = [[], [], []];
    let nameless = 0;
    for await (const entry of this.#entriesIn(group)) {
      const { dn } = entry;
      const [user] = valuesOf(entry, this.#userAttribute);
      const isUser = valuesOf(entry, 'sAMAccountType').includes(userAccount);
      if (isGroup(entry)) groups.push(dn);
      else if (isUser && user !== undefined)
        accounts.push({ user, isDisabled: this.#isDisabled(entry) || !isUnder(dn, this.#base) });
      else if (!hasClass(entry, ['computer', 'contact'])) unreadable.push({ dn, user });
      if (isUser && user === undefined) nameless++;
    }
    if (nameless > 0 && accounts.length === 0)
      throw new GroupProblem(`No member of ${group.dn} has the attribute ${this.#userAttribute}.`);
    return { accounts, groups, unreadable };
  }

  /** An entry that can't be read has no attributes. */
  async *#entriesIn(group: Entry): AsyncGenerator<Entry> {
    const primary = valuesOf(group, 'primaryGroupToken').map((token) => equals('primaryGroupID', token));
    const attributes = ['objectClass', 'sAMAccountType', 'userAccountControl', 'accountExpires', this.#userAttribute];
    const found = new Set<string>();
    for await (const entry of this.#connection.search(anyOf([equals('memberOf', group.dn), ...primary]), attributes)) {
      found.add(entry.dn.toLowerCase());
      yield entry;
    }
    const others = (await this.#listedBy(group)).filter((dn) => !found.has(dn.toLowerCase()));
    for (const part of partsOf(others, ldapLimits.requestsMax))
      yield* await Promise.all(part.map(async (dn) => (await this.#connection.member(dn, attributes)) ?? { dn }));
  }

  /** Reads `member` in ranges, since Windows returns 1500 values at most. The last range ends with `*`. */
  async #listedBy({ dn }: Entry): Promise<readonly string[]> {
    let listed: readonly string[] = [];
    for (;;) {
      const range = `member;range=${listed.length}-${listed.length + ldapLimits.pageEntries - 1}`;
      const entry = (await this.#connection.entry(dn, [range])) ?? { dn };
      const answered = Object.keys(entry).find((name) => /^member\b/i.test(name) && valuesOf(entry, name).length > 0);
      if (answered === undefined) return listed;
      listed = listed.concat(valuesOf(entry, answered));
      if (!/-\d+$/.test(answered)) return listed;
    }
  }

  #isDisabled(entry: Entry): boolean {
    const [control = 0, expires = 0] = ['userAccountControl', 'accountExpires'].map((name) =>
      Number(valuesOf(entry, name)[0] ?? 0),
    );
    const hasExpired = expires > 0 && fileTime.epochMs + expires / fileTime.perMs <= this.#nowMs;
    return (control & disabledFlag) !== 0 || hasExpired;
  }
}
