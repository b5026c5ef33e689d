import { dayMs } from '@lic/runtime/internal/durations';
import { type Entry, ResultCodeError } from 'ldapts';
import type { LdapConnection } from './connection.ts';
import { DynamicMembers, type Selection } from './dynamic-members.ts';
import {
  allOf,
  anyOf,
  equals,
  groupFilter,
  hasClass,
  isGroup,
  leadingValue,
  partsOf,
  present,
  valuesOf,
} from './entries.ts';
import { type LdapOptions, ldapLimits } from './options.ts';
import { type Account, type DirectMembers, GroupProblem, type Schema, type Unreadable } from './schema.ts';

/** From this many members on, listing the whole base takes fewer requests than asking for each member. */
const listedFrom = 1_000;
/** Names in one filter. */
const namesPerSearch = 100;
/** The `pwdAccountLockedTime` of an account that an administrator has locked. Other values follow wrong passwords. */
const lockedForGood = '000001010000Z';
/** An entry of these classes without a login name may have a hidden one. Others are placeholders or machines. */
const userClasses = ['person', 'organizationalPerson', 'inetOrgPerson', 'account', 'posixAccount', 'alias'];
/** The classes of groups that list their members in each attribute. */
const listingClasses = {
  member: ['groupOfNames', 'groupOfMembers'],
  uniqueMember: ['groupOfUniqueNames'],
  memberUid: ['posixGroup'],
  memberURL: ['groupOfURLs'],
};

/** What a value of `member` names. `nameless`: a user whose login name is absent or hidden. */
type Target = readonly Account[] | 'group' | 'nameless' | 'unreadable';

/**
 * The groups of RFC 4519 and RFC 2307, as OpenLDAP and 389 Directory Server have them: `member`, `uniqueMember`,
 * `memberUid`, `memberURL`, and the primary group in `gidNumber`. It needs no `memberOf`, which many servers lack.
 */
export class StandardSchema implements Schema {
  readonly groupAttributes = ['member', 'uniqueMember', 'memberUid', 'memberURL', 'gidNumber'];
  readonly nameAttributes = ['cn'];
  readonly #connection: LdapConnection;
  readonly #userAttribute: string;
  readonly #attributes: readonly string[];
  readonly #nowMs: number;
  /** By the distinguished name in lower case. */
  readonly #targets = new Map<string, Target>();
  readonly #dynamic: DynamicMembers;
  #isListed = false;
  #sampleAccount: Promise<Entry | undefined> | undefined;

  constructor(connection: LdapConnection, { userAttribute = 'uid', runtime }: LdapOptions) {
    this.#connection = connection;
    this.#userAttribute = userAttribute;
    this.#attributes = ['objectClass', 'uid', userAttribute, 'pwdAccountLockedTime', 'nsAccountLock', 'shadowExpire'];
    this.#nowMs = runtime.now();
    const users = anyOf([present(userAttribute), ...userClasses.map((name) => equals('objectClass', name))]);
    this.#dynamic = new DynamicMembers(connection, users, this.#attributes);
  }

  async membersOf(group: Entry): Promise<DirectMembers> {
    const selected = await this.#byUrl(group);
    const byDn = await this.#byDn(group, selected.dns);
    const byUid = await this.#byUid(valuesOf(group, 'memberUid'));
    const ownList = (await this.#hidesMembers(group)) ? [{ dn: group.dn }] : [];
    const gaps = [...selected.gaps, ...(await this.#hiddenPrimaryGroups(group))].map((dn) => ({ dn }));
    return {
      accounts: [...byDn.accounts, ...byUid.accounts, ...(await this.#byPrimaryGroup(group))],
      groups: byDn.groups,
      unreadable: [...ownList, ...gaps, ...byDn.unreadable, ...byUid.unreadable],
    };
  }

  /** Tells an empty group from one whose list is hidden. */
  async #hidesMembers(group: Entry): Promise<boolean> {
    for (const [attribute, classes] of Object.entries(listingClasses)) {
      const isOmitted = hasClass(group, classes) && valuesOf(group, attribute).length === 0;
      if (isOmitted && (await this.#connection.hides(group.dn, attribute))) return true;
    }
    return false;
  }

  /** Groups and accounts of RFC 2307 must have a `gidNumber`, so a missing one is hidden. */
  async #hiddenPrimaryGroups(group: Entry): Promise<readonly string[]> {
    if (!hasClass(group, ['posixGroup'])) return [];
    this.#sampleAccount ??= this.#connection.sample(equals('objectClass', 'posixAccount'), ['gidNumber']);
    const account = await this.#sampleAccount;
    return (account === undefined ? [group] : [group, account])
      .filter((entry) => valuesOf(entry, 'gidNumber').length === 0)
      .map(({ dn }) => `gidNumber of ${dn}`);
  }

  /** The entries that a dynamic group selects. They are remembered, so that they need no lookup. */
  async #byUrl(group: Entry): Promise<Readonly<Record<'dns' | 'gaps', readonly string[]>>> {
    const selections: Selection[] = [];
    for (const url of valuesOf(group, 'memberURL')) selections.push(await this.#dynamic.select(url));
    const entries = selections.flatMap((selection) => selection.entries);
    for (const entry of entries) this.#targets.set(entry.dn.toLowerCase(), this.#targetOf(entry));
    return { dns: entries.map(({ dn }) => dn), gaps: selections.flatMap(({ gaps }) => gaps) };
  }

  async #byDn(group: Entry, selected: readonly string[]): Promise<DirectMembers> {
    // A `uniqueMember` may end with a bit string. An empty value is a placeholder, since the attribute is required.
    const unique = valuesOf(group, 'uniqueMember').map((dn) => dn.replace(/#'[01]*'B$/, ''));
    const listed = [...valuesOf(group, 'member'), ...unique].filter((dn) => dn !== '');
    if (listed.length >= listedFrom) await this.#listAll();
    const dns = new Set([...listed, ...selected]);
    const [accounts, groups, unreadable]: [Account[], string[], Unreadable[]] = [[], [], []];
    let nameless = 0;
    for (const part of partsOf([...dns], ldapLimits.requestsMax)) {
      await Promise.all(part.filter((dn) => !this.#targets.has(dn.toLowerCase())).map((dn) => this.#lookUp(dn)));
      for (const dn of part) {
        const target = this.#targets.get(dn.toLowerCase()) ?? 'unreadable';
        if (target === 'group') groups.push(dn);
        else if (typeof target !== 'string') accounts.push(...target);
        else unreadable.push({ dn, user: leadingValue(dn, this.#userAttribute) });
        if (target === 'nameless') nameless++;
      }
    }
    // A single such entry is often a placeholder, such as the administrator's.
    if (nameless > 1 && accounts.length === 0)
      throw new GroupProblem(`No member of ${group.dn} has the attribute ${this.#userAttribute}.`);
    return { accounts, groups, unreadable };
  }

  async #lookUp(dn: string): Promise<void> {
    const entry = await this.#connection.member(dn, this.#attributes);
    this.#targets.set(dn.toLowerCase(), entry === undefined ? 'unreadable' : this.#targetOf(entry));
  }

  /** Only saves requests: members that it misses, because of a server's limits or another spelling, are looked up. */
  async #listAll(): Promise<void> {
    if (this.#isListed) return;
    this.#isListed = true;
    const filter = anyOf([present(this.#userAttribute), groupFilter]);
    try {
      for await (const entry of this.#connection.search(filter, this.#attributes))
        this.#targets.set(entry.dn.toLowerCase(), this.#targetOf(entry));
    } catch (error) {
      if (!(error instanceof ResultCodeError)) throw error;
    }
  }

  /** A name without an entry is a local account of the machines, and counts as it is. Its entry may also be hidden. */
  async #byUid(uids: readonly string[]): Promise<Omit<DirectMembers, 'groups'>> {
    const [accounts, unreadable]: [Account[], Unreadable[]] = [[], []];
    const needsEntry = this.#userAttribute.toLowerCase() !== 'uid';
    for (const part of partsOf(uids, namesPerSearch)) {
      const found = new Map<string, readonly Account[]>();
      for await (const entry of this.#connection.search(anyOf(part.map((uid) => equals('uid', uid))), this.#attributes))
        for (const uid of valuesOf(entry, 'uid')) found.set(uid.toLowerCase(), this.#accountsOf(entry));
      accounts.push(...part.flatMap((user) => found.get(user.toLowerCase()) ?? { user, isDisabled: false }));
      for (const uid of part)
        if (needsEntry && !found.get(uid.toLowerCase())?.length) unreadable.push({ dn: `uid=${uid}` });
    }
    return { accounts, unreadable };
  }

  async #byPrimaryGroup(group: Entry): Promise<readonly Account[]> {
    const [gid] = valuesOf(group, 'gidNumber');
    if (gid === undefined) return [];
    const accounts: Account[] = [];
    const filter = allOf([equals('objectClass', 'posixAccount'), equals('gidNumber', gid)]);
    for await (const entry of this.#connection.search(filter, this.#attributes))
      accounts.push(...this.#accountsOf(entry));
    return accounts;
  }

  #targetOf(entry: Entry): Target {
    const accounts = this.#accountsOf(entry);
    // Some sites make each account its own `posixGroup`.
    if (accounts.length > 0) return accounts;
    if (isGroup(entry)) return 'group';
    if (valuesOf(entry, 'objectClass').length === 0) return 'unreadable';
    return hasClass(entry, userClasses) ? 'nameless' : [];
  }

  /** An entry may have several login names. */
  #accountsOf(entry: Entry): readonly Account[] {
    const isDisabled =
      valuesOf(entry, 'pwdAccountLockedTime').includes(lockedForGood) ||
      valuesOf(entry, 'nsAccountLock').some((value) => value.toLowerCase() === 'true') ||
      valuesOf(entry, 'shadowExpire').some((day) => Number(day) > 0 && Number(day) * dayMs <= this.#nowMs);
    return valuesOf(entry, this.#userAttribute).map((user) => ({ user, isDisabled }));
  }
}
