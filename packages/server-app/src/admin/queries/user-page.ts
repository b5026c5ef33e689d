import type { Ledger, NamedSeatView } from '@lic/core';
import { hasPermission } from '@lic/core/internal';
import type { DirectoryViews } from '@lic/core/internal/ledger';
import { foldCase, hasWildcard } from '@lic/core/internal/policy';
import type { Query } from '@lic/protocol';
import type { UserPage } from '@lic/protocol/internal/api';
import { activeMembers } from '../directory/group-update.ts';
import { mapInSteps, rowsPerStep, search } from '../paging/search.ts';
import { spellingsOf, userKeyIn } from '../verbs/same-user.ts';
import type { Reader } from './request-filters.ts';
import { queueEntries } from './seat-pages.ts';

/** Hosts that are listed for one user. */
export const userHostsMax = 10;

interface Sighting {
  readonly user: string;
  readonly host?: string;
  readonly seats?: number;
  readonly named?: NamedSeatView;
}

interface Known {
  readonly user: string;
  readonly hosts: Set<string>;
  readonly named: NamedSeatView[];
  seats: number;
}

export interface UserSources {
  readonly ledger: Ledger & DirectoryViews;
  readonly denied: Iterable<Sighting>;
  /** The users of the usage record. */
  readonly recorded: readonly string[];
}

/** Searches everybody whom the ledger, the policy, the latest denials or the usage record name. */
export function* userPage(sources: UserSources, query: Query<'users'>, reader: Reader): Generator<void, UserPage> {
  if (!reader.seesNames) return { rows: [], total: 0 };
  const { ledger } = sources;
  const known = new Map<string, Known>();
  const isWanted = spellingsOf(ledger, query.user);
  let seen = 0;
  for (const { user, host, seats = 0, named } of sightings(sources, query, reader)) {
    if (++seen % rowsPerStep === 0) yield;
    if (!isWanted(user)) continue;
    const key = userKeyIn(ledger, user);
    const one = known.get(key) ?? { user, hosts: new Set(), named: [], seats: 0 };
    known.set(key, one);
    one.seats += seats;
    if (host !== undefined && one.hosts.size < userHostsMax) one.hosts.add(host);
    if (named !== undefined) one.named.push(named);
  }
  if (hasPermission(reader.role, 'read') && query.user === undefined) yield* addDirectoryMembers(ledger, known);
  const groupsOf = (user: string) => (hasPermission(reader.role, 'read') ? [...ledger.groupsOf(user)] : []);
  const { rows, total } = yield* search(
    known.values(),
    { ...query, sort: query.sort ?? 'user' },
    {
      textOf: ({ user, hosts }) => [user, ...[...hosts].map((host) => `${user}@${host}`), ...groupsOf(user)].join(' '),
      orders: { user: ({ user }) => user, seats: ({ seats }) => seats, group: ({ user }) => groupsOf(user).join() },
    },
  );
  // The ledger also remembers the named seats of earlier licenses.
  const licensed = new Set<string>();
  for (const pool of rows.some(({ named }) => named.length > 0) ? ledger.walkPools() : []) {
    if (++seen % rowsPerStep === 0) yield;
    if (pool.named !== undefined) licensed.add(`${pool.feature} ${pool.version}`);
  }
  const directoryGroupsOf = (user: string) => {
    const found = hasPermission(reader.role, 'read')
      ? ledger.explainGroups(user).filter(({ directory }) => directory)
      : [];
    return found.length > 0 && { directoryGroups: found };
  };
  const shown = yield* mapInSteps(rows, ({ user, hosts, seats, named }) => ({
    user,
    groups: groupsOf(user),
    ...directoryGroupsOf(user),
    hosts: [...hosts],
    seats,
    named: named
      .filter(({ feature, version }) => licensed.has(`${feature} ${version}`))
      .map(({ feature, version, sinceMs }) => ({ feature, version, since: new Date(sinceMs).toISOString() })),
  }));
  return { rows: shown, total };
}

/** Adds the members of directory groups, unless they are known already in any letter case. */
function* addDirectoryMembers(ledger: DirectoryViews, known: Map<string, Known>): Generator<void> {
  const groups = new Set(ledger.directoryLinks().map(([, directory]) => directory));
  const keys = new Set<string>();
  let seen = 0;
  for (const user of groups.size === 0 ? [] : known.keys()) {
    if (++seen % rowsPerStep === 0) yield;
    keys.add(foldCase(user));
  }
  for (const directory of groups)
    for (const user of activeMembers(ledger.directoryGroup(directory))) {
      if (++seen % rowsPerStep === 0) yield;
      if (!keys.has(foldCase(user))) known.set(user, { user, hosts: new Set(), named: [], seats: 0 });
      keys.add(foldCase(user));
    }
}

/** Named seats, the policy and the usage record need a role, even if names are public. */
function* sightings(
  { ledger, denied, recorded }: UserSources,
  query: Query<'users'>,
  { role }: Reader,
): Generator<Sighting> {
  for (const { user, host, count } of ledger.grants()) yield { user, host, seats: count };
  yield* queueEntries(ledger);
  yield* denied;
  if (role === null) return;
  for (const named of ledger.namedSeats()) if (named.isFree !== true) yield { user: named.user, named };
  if (!hasPermission(role, 'read')) return;
  for (const user of recorded) yield { user };
  if (query.user !== undefined) {
    if (ledger.explainGroups(query.user).length > 0) yield { user: query.user };
    return;
  }
  const { groups = {}, rules = [], patterns } = ledger.policy()?.document ?? {};
  const isUser = (name: string) => (patterns === true ? !hasWildcard(name) : name !== '*');
  for (const members of Object.values(groups)) for (const user of members.filter(isUser)) yield { user };
  for (const { by, name = '*' } of rules) if (by === 'user' && isUser(name)) yield { user: name };
}
