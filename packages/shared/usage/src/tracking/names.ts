import { foldCase, withoutQualifiers } from '@lic/core/internal/policy';
import type { Usage } from '@lic/protocol/api';

/** The user, project or unlicensed feature that stands for all those beyond the limits. */
export const othersName = '(others)';

/** How many names totals tell apart. Their memory grows with these. */
export interface NameLimits {
  readonly usersMax: number;
  readonly projectsMax: number;
  /** Features that were requested, but never licensed. Any client can make up their names. */
  readonly featuresMax: number;
  /** Combinations of a feature, a user, a project and groups. */
  readonly usesMax: number;
  /** The hosts of one such combination, and those of all. */
  readonly useHostsMax: number;
  readonly hostsMax: number;
}

export const nameLimits: NameLimits = {
  usersMax: 100_000,
  projectsMax: 20_000,
  featuresMax: 10_000,
  usesMax: 1_000_000,
  useHostsMax: 10_000,
  hostsMax: 1_000_000,
};

const unlimited = Number.POSITIVE_INFINITY;
/** For one file, whose records are limited. */
export const noNameLimits: NameLimits = {
  usersMax: unlimited,
  projectsMax: unlimited,
  featuresMax: unlimited,
  usesMax: unlimited,
  useHostsMax: unlimited,
  hostsMax: unlimited,
};

type Kind = NonNullable<Usage['folded']>[number];

/** It is equal for all spellings of a user, whatever the policy says about case and domains. */
const loginOf = (user: string): string => foldCase(withoutQualifiers(user)[1]);

/** What a report is about. Other users and features take up none of the limits. */
export interface WantedNames {
  readonly user?: string | undefined;
  readonly feature?: string | undefined;
  readonly features?: readonly string[] | undefined;
}

/** Decides which names get figures of their own: the first that come, so that those figures are complete. */
export class Names {
  readonly limits: NameLimits;
  readonly #login: string | undefined;
  readonly #wantedFeatures: ReadonlySet<string>;
  readonly #features = new Set<string>();
  readonly #users = new Set<string>();
  readonly #projects = new Set<string>();
  readonly #folded = new Set<Kind>();

  constructor({ limits = nameLimits, user, feature, features }: WantedNames & { readonly limits?: NameLimits } = {}) {
    this.limits = limits;
    this.#wantedFeatures = new Set([feature ?? [], features ?? []].flat());
    this.#login = user === undefined || user === othersName ? undefined : loginOf(user);
  }

  /** The kinds that have exceeded a limit. */
  get folded(): Kind[] {
    return (['users', 'projects', 'hosts', 'features'] as const).filter((kind) => this.#folded.has(kind));
  }

  /** Whether {@link othersName} stands for several users. Otherwise only a real user can have that name. */
  get hasOtherUsers(): boolean {
    return this.#login !== undefined || this.#folded.has('users');
  }

  isWanted(user: string): boolean {
    return this.#login === undefined || loginOf(user) === this.#login;
  }

  user(name: string): string {
    return this.#admit(name, 'users', this.#users, this.limits.usersMax);
  }

  project(name: string): string {
    return this.#admit(name, 'projects', this.#projects, this.limits.projectsMax);
  }

  unlicensedFeature(name: string): string {
    if (this.#wantedFeatures.size > 0) return this.#wantedFeatures.has(name) ? name : othersName;
    return this.#admit(name, 'features', this.#features, this.limits.featuresMax);
  }

  noteFolded(...kinds: readonly Kind[]): void {
    for (const kind of kinds) this.#folded.add(kind);
  }

  #admit(name: string, kind: Kind, known: Set<string>, countMax: number): string {
    // The empty name means none.
    if (name === '' || name === othersName || known.has(name)) return name;
    if (known.size < countMax) {
      known.add(name);
      return name;
    }
    this.noteFolded(kind);
    return othersName;
  }
}
