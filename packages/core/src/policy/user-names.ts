import { ignoresUserCase, type PolicyDocument } from './document.ts';
import { foldCase } from './fold-case.ts';
import { isQualified, withoutListedDomain, withoutQualifiers } from './user-domains.ts';

const none: readonly never[] = [];

/** How a policy reads the names of users, under its `ignoreCase` and `domains`. */
export class UserNames {
  readonly #ignoresCase: boolean;
  readonly #ignoresHostCase: boolean;
  readonly #domains: readonly string[];
  readonly #excludesAnyDomain: () => boolean;

  /** @param excludesAnyDomain False under ledger versions whose exclusions match only the exact name. */
  constructor(document: PolicyDocument, excludesAnyDomain = () => true) {
    this.#ignoresCase = ignoresUserCase(document);
    this.#ignoresHostCase = document.ignoreCase === true;
    this.#domains = (document.domains ?? []).map(foldCase);
    this.#excludesAnyDomain = excludesAnyDomain;
  }

  /** The name in lower case, if the policy ignores case. */
  folded(user: string): string {
    return this.#ignoresCase ? foldCase(user) : user;
  }

  /** The same for a host, whose case is ignored only with `ignoreCase: true`. */
  foldedHost(host: string): string {
    return this.#ignoresHostCase ? foldCase(host) : host;
  }

  /** The one name of a person: folded, and without a listed domain. */
  canonical(user: string): string {
    return this.folded(this.withoutOwnDomain(user));
  }

  /** Like {@link UserNames.canonical}, with the case as it is. */
  withoutOwnDomain(user: string): string {
    return withoutListedDomain(this.#domains, user);
  }

  /** Further names whose exclusions apply to the user. Their other rules do not, since `LAPTOP\ann` need not be Ann. */
  excludedAs(user: string): readonly string[] {
    if (!isQualified(user) || !this.#excludesAnyDomain()) return none;
    return [...new Set([user, ...withoutQualifiers(user)])].map((name) => this.folded(name));
  }

  /** The keys under which a directory group may have the user. Its login names may be like `ann@example.com`. */
  directoryKeys(user: string): readonly string[] {
    if (this.#domains.length === 0) return [foldCase(user)];
    const name = foldCase(this.canonical(user));
    return [...new Set([foldCase(user), name, ...this.#domains.map((domain) => `${name}@${domain}`)])];
  }

  /** The directory keys for the names that {@link UserNames.excludedAs} returns. */
  excludedKeys(user: string): readonly string[] {
    return this.excludedAs(user).flatMap((name) => this.directoryKeys(name));
  }
}

/** The function that gives a member of these groups its canonical name. */
export function memberFolding(document: PolicyDocument, field: 'groups' | 'hostGroups'): (name: string) => string {
  const names = new UserNames(document);
  return field === 'groups' ? (name) => names.canonical(name) : (name) => names.foldedHost(name);
}

/** Folds one name in each step. */
export function* distinctNames(
  names: readonly string[],
  fold: (name: string) => string,
): Generator<void, ReadonlySet<string>> {
  const distinct = new Set<string>();
  for (const name of names) {
    distinct.add(fold(name));
    yield;
  }
  return distinct;
}

/** The policy with the canonical names of users and hosts, in rules and in groups. */
export function foldDocument(document: PolicyDocument): PolicyDocument {
  if (!ignoresUserCase(document) && document.domains === undefined) return document;
  const fold = { user: memberFolding(document, 'groups'), host: memberFolding(document, 'hostGroups') };
  const groups = (all: PolicyDocument['groups'], by: keyof typeof fold) =>
    Object.fromEntries(Object.entries(all).map(([name, members]) => [name, [...new Set(members.map(fold[by]))]]));
  return {
    ...document,
    groups: groups(document.groups, 'user'),
    hostGroups: groups(document.hostGroups, 'host'),
    rules: document.rules.map((rule) =>
      rule.by === 'user' || rule.by === 'host' ? { ...rule, name: fold[rule.by](rule.name!) } : rule,
    ),
  };
}
