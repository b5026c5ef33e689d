import { foldCase, withoutQualifiers } from '@lic/core/internal';
import type { Usage } from '@lic/protocol/api';

/** The user or project that stands for all those beyond the limits. */
export const othersName = '(others)';

/** How many names totals tell apart. Their memory grows with these. */
export interface NameLimits {
  readonly usersMax: number;
  readonly projectsMax: number;
  /** Combinations of a feature, a user, a project and groups. */
  readonly usesMax: number;
  /** The hosts of one such combination, and those of all. */
  readonly useHostsMax: number;
  readonly hostsMax: number;
}

export const nameLimits: NameLimits = {
  usersMax: 100_000,
  projectsMax: 20_000,
  usesMax: 1_000_000,
  useHostsMax: 10_000,
  hostsMax: 1_000_000,
};

const unlimited = Number.POSITIVE_INFINITY;
/** For one file, whose records are limited. */
export const noNameLimits: NameLimits = {
  usersMax: unlimited,
  projectsMax: unlimited,
  usesMax: unlimited,
  useHostsMax: unlimited,
  hostsMax: unlimited,
};

type Kind = NonNullable<Usage['folded']>[number];

/** It is equal for all spellings of a user, whatever the policy says about case and domains. */
const loginOf = (user: string): string => foldCase(withoutQualifiers(user)[1]);

/** Decides which names get figures of their own: the first that come, so that those figures are complete. */
export class Names {
  readonly limits: NameLimits;
  readonly #login: string | undefined;
  readonly #users = new Set<string>();
  readonly #projects = new Set<string>();
  readonly #folded = new Set<Kind>();

  /** @param user The only user who is wanted. Nobody else then takes up the limits. */
  constructor({
    limits = nameLimits,
    user,
  }: { readonly limits?: NameLimits; readonly user?: string | undefined } = {}) {
    this.limits = limits;
    this.#login = user === undefined || user === othersName ? undefined : loginOf(user);
  }

  /** The kinds that have exceeded a limit. */
  get folded(): Kind[] {
    return (['users', 'projects', 'hosts'] as const).filter((kind) => this.#folded.has(kind));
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
