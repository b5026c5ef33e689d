import type { Usage } from '@lic/protocol/api';
import { entryOf } from '../records/seat-records.ts';
import { causeOf } from '../tracking/denials.ts';
import { hostsOf, type Person, type RowTotals, type Use } from '../tracking/totals.ts';
import type { Row } from './rows.ts';
import { isUsed, payersOf, sumRounder, visitUses, type Whose } from './uses.ts';

export const shareKinds = ['users', 'groups', 'projects'] as const;
export type ShareKind = (typeof shareKinds)[number];

/** The use of a feature by a user, a group or a project. */
class Share {
  seatMs = 0;
  heldMs = 0;
  units = 0;
  grants = 0;
  longestMs = 0;
  /** Of a user's hosts, or of the users of a group or project. Most shares have one, and need no set. */
  #firstName: string | undefined;
  #otherNames: Set<string> | undefined;

  get names(): number {
    return this.#firstName === undefined ? 0 : 1 + (this.#otherNames?.size ?? 0);
  }

  addName(name: string): void {
    this.#firstName ??= name;
    if (name === this.#firstName) return;
    this.#otherNames ??= new Set();
    this.#otherNames.add(name);
  }

  add(use: Use, part: number): this {
    this.seatMs += part * use.seatMs;
    this.heldMs += part * use.heldMs;
    this.units += part * use.units;
    this.grants += use.grants;
    this.longestMs = Math.max(this.longestMs, use.longestMs);
    return this;
  }
}

/** The shares of one feature, in all versions, of the seats of one pool. */
class Shares {
  readonly users = new Map<string, Share>();
  readonly groups = new Map<string, Share>();
  readonly projects = new Map<string, Share>();
  readonly feature: string;
  readonly pool: string | undefined;
  isMetered = false;

  constructor({ id }: Row) {
    this.feature = id.feature;
    this.pool = id.pool?.feature;
  }

  add(by: ShareKind, use: Use, person: Person, { part, group }: Whose & { readonly part: number }): void {
    if (by === 'users') {
      const own = entryOf(this.users, person.user, newShare).add(use, part);
      for (const host of hostsOf(use)) own.addName(host);
      return;
    }
    if (by === 'projects') {
      entryOf(this.projects, person.project, newShare).add(use, part).addName(person.user);
      return;
    }
    const payers = group === undefined ? payersOf(person) : [group];
    for (const payer of payers)
      entryOf(this.groups, payer, newShare)
        .add(use, part / payers.length)
        .addName(person.user);
  }
}

const newShare = () => new Share();

/**
 * Who used what. Rounding is carried from row to row, so each list adds up to the use of each pool.
 *
 * @param kinds The other lists stay empty.
 */
export function sharesOf(
  rows: readonly Row[],
  whose: Whose,
  kinds: readonly ShareKind[],
): Required<Pick<Usage, ShareKind>> {
  const byFeature = new Map<string, Shares>();
  for (const row of kinds.length > 0 ? rows : []) {
    const shares = entryOf(byFeature, `${row.id.feature} ${row.id.pool?.feature ?? ''}`, () => new Shares(row));
    shares.isMetered ||= row.kind === 'metered';
    visitUses(row.totals, whose, (use, person, part) => {
      if (isUsed(use)) for (const by of kinds) shares.add(by, use, person, { part, group: whose.group });
    });
  }
  const list = <Listed extends Pick<Share, 'seatMs' | 'grants'> & { units?: number | undefined }>(
    by: ShareKind,
    rowOf: (common: Omit<Usage['projects'][number], 'project' | 'users'>, name: string, share: Share) => Listed,
  ): Listed[] => {
    const rounders = new Map<string, Record<'seatMs' | 'units', (value: number) => number>>();
    return [...byFeature.values()]
      .flatMap(({ feature, pool, isMetered, [by]: shares }) => {
        const round = entryOf(rounders, pool ?? feature, () => ({ seatMs: sumRounder(), units: sumRounder() }));
        return [...shares]
          .sort(([a], [b]) => (a < b ? -1 : 1))
          .map(([name, share]) => {
            const common: Parameters<typeof rowOf>[0] = {
              feature,
              grants: share.grants,
              seatMs: round.seatMs(share.seatMs),
            };
            if (pool !== undefined) common.pool = pool;
            if (isMetered) common.units = round.units(share.units);
            return rowOf(common, name, share);
          });
      })
      .sort((a, b) => b.seatMs - a.seatMs || (b.units ?? 0) - (a.units ?? 0) || b.grants - a.grants);
  };
  return {
    users: list('users', (common, user, { names, heldMs, longestMs }) =>
      Object.assign(common, { user, hosts: names, heldMs: Math.round(heldMs), longestMs }),
    ),
    groups: list('groups', (common, group, { names }) => Object.assign(common, { group, users: names })),
    projects: list('projects', (common, project, { names }) => Object.assign(common, { project, users: names })),
  };
}

/** Denials by feature and code, the most frequent first. */
export function denialsOf(rows: readonly RowTotals[], whose: Whose, withUsers: boolean): Usage['denials'] {
  const byCode = new Map<string, { feature: string; code: string; users: Map<string, number> }>();
  for (const row of rows)
    visitUses(row, whose, ({ denials }, { user }) => {
      const { feature } = row.id;
      for (const [code, times] of denials ?? []) {
        const { users } = entryOf(byCode, `${code} ${feature}`, () => ({ feature, code, users: new Map() }));
        users.set(user, (users.get(user) ?? 0) + times);
      }
    });
  return [...byCode]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, { feature, code, users }]) => ({
      feature,
      code,
      cause: causeOf(code),
      times: [...users.values()].reduce((sum, times) => sum + times, 0),
      users: users.size,
      ...(withUsers && { byUser: largestFirst(users).map(([user, times]) => ({ user, times })) }),
    }))
    .sort((a, b) => b.times - a.times);
}

/** The units that each user has used, the most first. */
export function unitsByUser({ totals }: Row, whose: Whose): { user: string; used: number }[] {
  const users = new Map<string, number>();
  visitUses(totals, whose, (use, { user }, part) => {
    if (isUsed(use)) users.set(user, (users.get(user) ?? 0) + part * use.units);
  });
  const round = sumRounder();
  return largestFirst(users).map(([user, used]) => ({ user, used: round(used) }));
}

const largestFirst = (counts: ReadonlyMap<string, number>) =>
  [...counts].sort(([nameA, a], [nameB, b]) => b - a || (nameA < nameB ? -1 : 1));
