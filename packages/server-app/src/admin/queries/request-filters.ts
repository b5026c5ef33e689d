import type { HolderView, Ledger } from '@lic/core';
import { hasPermission } from '@lic/core/internal';
import type { Query } from '@lic/protocol';
import type { Caller } from '@lic/protocol/api';
import { spellingsOf } from '../verbs/same-user.ts';

/** What grants, queued checkouts and denials have in common. */
interface Request extends HolderView {
  readonly feature: string;
  readonly count: number;
  readonly takes?: { readonly feature: string };
}

export type Reader = Pick<Caller, 'role' | 'seesNames'>;

/**
 * The filters and orders that all lists of requests have, limited to what the reader may see: neither a filter nor an
 * order may confirm a guess at a masked name. Groups are a part of the policy, which not every role may read.
 */
export function requestsFor(
  ledger: Pick<Ledger, 'groupsOf' | 'userKey'>,
  { feature, user, group }: Pick<Query<'queue'>, 'feature' | 'user' | 'group'>,
  { role, seesNames }: Reader,
) {
  const groupsOf = (row: Request) => (hasPermission(role, 'read') ? ledger.groupsOf(row.user) : []);
  const isUser = spellingsOf(ledger, user);
  return {
    namesOf: ({ user, host, project = '', via = '', label = '' }: Request): string =>
      seesNames ? `${user}@${host} ${project} ${via} ${label}` : '',
    /** The field `groups` of a row. */
    groupsIn: (row: Request) => {
      const groups = [...groupsOf(row)];
      return groups.length === 0 ? {} : { groups };
    },
    isWanted: (row: Request): boolean =>
      (feature === undefined || row.feature === feature || row.takes?.feature === feature) &&
      (user === undefined || (seesNames && isUser(row.user))) &&
      (group === undefined || groupsOf(row).includes(group)),
    orders: {
      feature: (row: Request) => row.feature,
      count: (row: Request) => row.count,
      group: (row: Request) => groupsOf(row).join(),
      ...(seesNames && { user: (row: Request) => row.user, host: (row: Request) => row.host }),
    },
  };
}
