import type { PolicyDocument } from './document.ts';
import { hasWildcard, matchesPattern } from './patterns.ts';
import { isQualified } from './user-domains.ts';
import { distinctNames, memberFolding, type UserNames } from './user-names.ts';

const none: readonly never[] = [];

interface Pattern<Value> {
  readonly characters: readonly string[];
  readonly hasDomain: boolean;
  readonly values: readonly Value[];
}

/** Rules or groups by the names and patterns that they list. A name is found by hash, and each pattern is tried. */
export class NameTable<Value> {
  readonly #hasPatterns: boolean;
  readonly #values = new Map<string, Value[]>();
  readonly #patterns: Pattern<Value>[] = [];

  /** @param hasPatterns Whether `*` and `?` are wildcards, and not ordinary characters. */
  constructor(hasPatterns: boolean) {
    this.#hasPatterns = hasPatterns;
  }

  add(name: string, value: Value): void {
    const values = this.#values.get(name) ?? [];
    values.push(value);
    if (values.length > 1) return;
    this.#values.set(name, values);
    if (this.#isPattern(name)) this.#patterns.push({ characters: [...name], hasDomain: isQualified(name), values });
  }

  /** The values of the name itself, without those of patterns. */
  exactly(name: string): readonly Value[] {
    return this.#isPattern(name) ? none : (this.#values.get(name) ?? none);
  }

  /** The values of the name and of all patterns that match it, each once. */
  of(name: string): readonly Value[] {
    if (this.#patterns.length === 0 || name === '') return this.exactly(name);
    const text = [...name];
    return this.#with(name, ({ characters }) => matchesPattern(characters, text));
  }

  /**
   * Like `of`, for a user. A pattern matches an unlisted domain only by naming it, so `a*` does not match `ann@other`.
   */
  ofUser(user: string, names: UserNames): readonly Value[] {
    const name = names.canonical(user);
    if (this.#patterns.length === 0 || !isQualified(user)) return this.of(name);
    const [reported, login] = [[...names.folded(user)], isQualified(name) ? undefined : [...name]];
    return this.#with(name, ({ characters, hasDomain }) => {
      const text = hasDomain ? reported : login;
      return text !== undefined && matchesPattern(characters, text);
    });
  }

  #with(name: string, matches: (pattern: Pattern<Value>) => boolean): readonly Value[] {
    return [...new Set([...this.exactly(name), ...this.#patterns.filter(matches).flatMap(({ values }) => values)])];
  }

  #isPattern(name: string): boolean {
    return this.#hasPatterns && hasWildcard(name);
  }
}

/** Finds the groups of each user or each host, in steps, since one group may fill the whole policy. */
export function* membershipsOf(
  document: PolicyDocument,
  field: 'groups' | 'hostGroups',
): Generator<void, NameTable<string>> {
  const table = new NameTable<string>(document.patterns === true);
  const fold = memberFolding(document, field);
  for (const [group, members] of Object.entries(document[field]))
    for (const member of yield* distinctNames(members, fold)) {
      table.add(member, group);
      yield;
    }
  return table;
}
