import type { DirectoryMember, GroupReading } from '@lic/interfaces';
import {
  AdminLimitExceededError,
  InsufficientAccessError,
  InvalidDNSyntaxError,
  SizeLimitExceededError,
  UnwillingToPerformError,
} from 'ldapts';
import { isReferral, type LdapConnection } from './connection.ts';
import { allOf, anyOf, equals, groupFilter, isGroup, valuesOf } from './entries.ts';
import { ldapLimits } from './options.ts';
import { type DirectMembers, GroupProblem, type Schema, type Unreadable } from './schema.ts';

interface Group extends DirectMembers {
  readonly name: string;
}

/** Finds groups and the members of their nested groups. It reads each group once, however often it is nested. */
export class GroupWalk {
  readonly #connection: LdapConnection;
  readonly #schema: Schema;
  /** By the distinguished name in lower case. Undefined: there is no such entry. */
  readonly #groups = new Map<string, Group | undefined>();

  constructor(connection: LdapConnection, schema: Schema) {
    this.#connection = connection;
    this.#schema = schema;
  }

  /** `name`: a distinguished name if it contains `=`. Throws the errors that are not about this one group. */
  async read(name: string): Promise<GroupReading> {
    try {
      const dn = name.includes('=') ? name : await this.#find(name);
      const top = dn === undefined ? undefined : await this.#group(dn);
      return top === undefined ? { kind: 'missing' } : await this.#walk(top, dn!);
    } catch (error) {
      const reason = reasonOf(error);
      if (reason === undefined) throw error;
      return { kind: 'failed', reason };
    }
  }

  async #find(name: string): Promise<string | undefined> {
    const named = anyOf(this.#schema.nameAttributes.map((attribute) => equals(attribute, name)));
    const found: string[] = [];
    for await (const { dn } of this.#connection.search(allOf([groupFilter, named]), ['cn'])) found.push(dn);
    if (found.length <= 1) return found[0];
    const [first, second] = found.sort();
    throw new GroupProblem(
      `Several groups have this name, such as "${first}" and "${second}". Specify the full distinguished name.`,
    );
  }

  /** Breadth first and sorted, so that a user's first entry has the nearest group, and the same one at each reading. */
  async #walk(top: Group, topDn: string): Promise<GroupReading> {
    const unreadable: Unreadable[] = [];
    const members: DirectoryMember[] = [];
    const seen = new Set([topDn.toLowerCase()]);
    const groups = [top];
    for (const group of groups) {
      const through = group !== top && { through: group.name };
      for (const { user, isDisabled } of group.accounts)
        members.push({ user, ...through, ...(isDisabled && { isDisabled }) });
      for (const entry of group.unreadable) unreadable.push(entry);
      for (const dn of group.groups.toSorted()) {
        if (seen.has(dn.toLowerCase())) continue;
        seen.add(dn.toLowerCase());
        const nested = await this.#group(dn);
        if (nested === undefined) unreadable.push({ dn });
        else groups.push(nested);
      }
    }
    return readingOf(members, unreadable);
  }

  async #group(dn: string): Promise<Group | undefined> {
    if (this.#groups.has(dn.toLowerCase())) return this.#groups.get(dn.toLowerCase());
    const entry = await this.#connection.entry(dn, ['objectClass', 'cn', ...this.#schema.groupAttributes]);
    if (entry !== undefined && !isGroup(entry)) throw new GroupProblem(`The entry ${entry.dn} is not a group.`);
    const group = entry && { name: valuesOf(entry, 'cn')[0] ?? entry.dn, ...(await this.#schema.membersOf(entry)) };
    this.#groups.set(dn.toLowerCase(), group);
    return group;
  }
}

/** The users of unreadable entries come last, so that a readable entry of the same user counts. */
function readingOf(members: readonly DirectoryMember[], unreadable: readonly Unreadable[]): GroupReading {
  if (unreadable.length === 0) return { kind: 'found', members };
  const named = unreadable.flatMap(({ user }): DirectoryMember[] => (user ? [{ user, isDisabled: true }] : []));
  const dns = [...new Set(unreadable.map(({ dn }) => dn))].sort();
  return {
    kind: 'found',
    members: [...members, ...named],
    unreadable: {
      count: dns.length,
      examples: dns.slice(0, ldapLimits.examplesMax),
      mayHideUsers: named.length < unreadable.length,
    },
  };
}

function reasonOf(error: unknown): string | undefined {
  if (error instanceof GroupProblem) return error.message;
  if (isReferral(error)) return 'The directory returned a referral for this group, but lic does not follow referrals.';
  if (error instanceof InsufficientAccessError) return 'The bind account does not have permission to read this group.';
  if (error instanceof InvalidDNSyntaxError) return 'The group name is not a valid distinguished name.';
  if (error instanceof SizeLimitExceededError)
    return "The group's member list exceeds the bind account's size limit. Raise that account's limit for paged searches.";
  if (error instanceof AdminLimitExceededError)
    return "A search for this group exceeds an administrative limit of the directory, such as the look-through limit. Raise the bind account's limits for paged searches.";
  if (error instanceof UnwillingToPerformError)
    return `The directory refused a search for this group (${error.message.trim()}). Its log shows which one.`;
  return undefined;
}
