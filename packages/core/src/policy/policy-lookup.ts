import type { PolicyDocument, PolicyRule, RequesterAttributes } from './document.ts';
import { PolicyIndex } from './policy-index.ts';
import { type DirectoryLookup, UserGroups } from './user-groups.ts';

const nobody: RequesterAttributes = { user: '', host: '', project: '', product: '', display: '', address: '' };

/** What a policy says about the users of a usage record, which names no product, display or address. */
export class PolicyLookup {
  readonly #document: PolicyDocument;
  readonly #groups: UserGroups;
  #index: PolicyIndex | undefined;

  /** @param directory The members of directory groups. After they have changed, get a new lookup by `with`. */
  constructor(document: PolicyDocument, directory?: DirectoryLookup) {
    this.#document = document;
    this.#groups = new UserGroups(document, directory);
  }

  get prices(): PolicyDocument['prices'] {
    return this.#document.prices;
  }

  /** The user's name without a listed domain, and in lower case if the policy ignores case. */
  canonical(user: string): string {
    return this.#groups.names.canonical(user);
  }

  /** The same policy with other members of directory groups. */
  with(directory: DirectoryLookup): PolicyLookup {
    return this.#groups.links.length === 0 ? this : new PolicyLookup(this.#document, directory);
  }

  /** The user's groups in the order of the policy, with those from the directory last. */
  groupsOf(user: string): readonly string[] {
    return this.#groups.of(user);
  }

  /** The rule behind a denial with this code. Undefined if no rule fits, or if several limits or reservations do. */
  ruleBehind(
    code: string,
    feature: string,
    who: Pick<RequesterAttributes, 'user' | 'host' | 'via'> & { readonly project?: string | undefined },
  ): PolicyRule | undefined {
    this.#index ??= new PolicyIndex(this.#document, this.#groups);
    const requester = { ...nobody, user: who.user, host: who.host, project: who.project ?? '', via: who.via };
    const { excludedBy, notIncludedBy, max, reserve } = this.#index.evaluate(feature, requester);
    const { own, star } = this.#index.of(feature);
    const isForOthers = (rule: PolicyRule) => !reserve.some(({ counted }) => counted.rule === rule);
    const only = (rules: readonly PolicyRule[]) => (rules.length === 1 ? rules[0] : undefined);
    switch (code) {
      case 'EXCLUDED':
        return excludedBy;
      case 'NOT_INCLUDED':
        return notIncludedBy;
      case 'MAX_REACHED':
        return only(max.map(({ counted }) => counted.rule));
      case 'RESERVED':
        return only([...own.reserves, ...star.reserves].filter(isForOthers));
      case 'BORROW_NOT_ALLOWED':
        return this.#index.borrowBarredBy(feature, requester);
      default:
        return undefined;
    }
  }
}
