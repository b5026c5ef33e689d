import { type Entry, type Filter, InvalidDNSyntaxError, NoSuchObjectError } from 'ldapts';
import { isReferral, type LdapConnection, type SearchArea } from './connection.ts';
import { allOf, searchable } from './entries.ts';
import { attributesOf, type MemberSearch, parseMemberUrl } from './member-url.ts';

/** What the URL of a dynamic group selects. */
export interface Selection {
  readonly entries: readonly Entry[];
  /** What may stand for further members: a URL that can't be evaluated, a referral, or a user's hidden attribute. */
  readonly gaps: readonly string[];
}

/** RFC 4511's name for "no attributes". */
const noAttributes = ['1.1'];

/** Evaluates the `memberURL` of dynamic groups, for one reading. */
export class DynamicMembers {
  readonly #connection: LdapConnection;
  readonly #users: Filter;
  readonly #attributes: readonly string[];
  /** The results of `#hiddenIn`, which many groups share. */
  readonly #hidden = new Map<string, readonly string[]>();

  /**
   * @param users Matches the entries that may be users.
   * @param attributes Those to read of each member.
   */
  constructor(connection: LdapConnection, users: Filter, attributes: readonly string[]) {
    this.#connection = connection;
    this.#users = users;
    this.#attributes = attributes;
  }

  async select(url: string): Promise<Selection> {
    const unknown: Selection = { entries: [], gaps: [url] };
    const search = parseMemberUrl(url);
    if (search === undefined) return unknown;
    try {
      return await this.#run(search);
    } catch (error) {
      if (isReferral(error) || error instanceof NoSuchObjectError || error instanceof InvalidDNSyntaxError)
        return unknown;
      throw error;
    }
  }

  async #run(search: MemberSearch): Promise<Selection> {
    const entries: Entry[] = [];
    let gaps: readonly string[] = [];
    for await (const page of this.#connection.pages(search, search.filter, this.#attributes)) {
      entries.push(...page.searchEntries);
      gaps = gaps.concat(page.searchReferences);
    }
    for (const attribute of new Set(attributesOf(search.filter)))
      gaps = gaps.concat(await this.#hiddenIn(search, attribute));
    return { entries, gaps };
  }

  /** The users whose attribute the bind account may not search, and whom a filter therefore skips without an error. */
  async #hiddenIn(area: SearchArea, attribute: string): Promise<readonly string[]> {
    const key = JSON.stringify([area.base, area.scope, attribute]).toLowerCase();
    const known = this.#hidden.get(key);
    if (known !== undefined) return known;
    const decided = allOf([this.#users, searchable(attribute)]);
    // The second search rules out users who were added after the first one.
    const decidedBefore = await this.#namesIn(area, decided);
    let hidden = [...(await this.#namesIn(area, this.#users))].filter((dn) => !decidedBefore.has(dn));
    if (hidden.length > 0) {
      const decidedAfter = await this.#namesIn(area, decided);
      hidden = hidden.filter((dn) => !decidedAfter.has(dn));
    }
    const gaps = hidden.map((dn) => `${attribute} of ${dn}`);
    this.#hidden.set(key, gaps);
    return gaps;
  }

  async #namesIn(area: SearchArea, filter: Filter): Promise<ReadonlySet<string>> {
    const names = new Set<string>();
    for await (const page of this.#connection.pages(area, filter, noAttributes))
      for (const { dn } of page.searchEntries) names.add(dn);
    return names;
  }
}
