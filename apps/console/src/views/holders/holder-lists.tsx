import type { Query } from '../../api/endpoint.ts';
import { connection, isHosted } from '../../page/connection.ts';
import { linkTo, route, setParameters } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Callout } from '../../parts/blocks.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { ServerTable } from '../../parts/table.tsx';
import { Tabs } from '../../parts/tabs.tsx';
import { isOffered } from '../../parts/view-link.tsx';
import { borrowColumns, denialColumns, grantColumns, queueColumns } from './list-columns.tsx';
import { filtersInAddress, ListFilters } from './list-filters.tsx';

const lists = [
  { name: 'holders', label: 'Holders', empty: 'No seats are checked out.' },
  { name: 'queue', label: 'Queue', empty: 'The queue is empty.' },
  { name: 'borrows', label: 'Borrows', empty: 'No seats are borrowed.' },
  { name: 'denials', label: 'Denials', empty: 'No recent denials.' },
] as const;

const emptyTextByState = {
  borrowed: 'No seats are borrowed.',
  idle: 'No idle holders. Idle time is tracked only for applications that report activity.',
  silent: 'No silent clients.',
} as const;

/** No event says that a client has fallen silent, so the holders are reloaded in this interval. */
export const holdersRefreshMs = 5_000;

/**
 * Holders, queued checkouts, borrows and denials: all, those of one feature, or those that a search finds. The tab, the
 * filters and the order are in the URL.
 */
export function HolderLists({ feature, q }: { readonly feature?: string; readonly q?: string }) {
  const { find, only, ...filters } = filtersInAddress();
  const query = { ...filters, ...(feature && { feature }), q: q ?? find };
  const list = lists.find(({ name }) => name === route.value.parameters['tab']) ?? lists[0];
  const totals = useTotals(query);
  const isFiltered = query.q !== '' || filters.feature !== '' || filters.group !== '';
  const empty = isFiltered ? 'No matches.' : list.name === 'holders' && only ? emptyTextByState[only] : list.empty;
  return (
    <>
      {!connection.current.me.seesNames && <Restricted needs="viewer" to="see and find users and hosts" />}
      <section class="card lists" aria-label="Holders">
        <Tabs
          label="Lists"
          tabs={lists.map((one) => ({ ...one, count: totals?.[one.name] }))}
          chosen={list.name}
          onChoose={(tab) => setParameters({ tab, sort: '' })}
        >
          <ListFilters
            offersFeatures={feature === undefined}
            offersWords={q === undefined}
            counts={list.name === 'holders' ? { ...totals?.counts } : undefined}
          />
          {list.name === 'holders' && totals?.isActivityUnknown && (
            <Callout tone="warning">
              {isHosted()
                ? 'Silent and idle clients are not known yet.'
                : 'The leader has not reported which clients are silent or idle.'}
            </Callout>
          )}
          {list.name === 'denials' && isOffered('usage') && (
            <p class="muted">
              These are the latest denials. Older denials are listed on each user's page and counted in{' '}
              <a href={linkTo('usage', { tab: 'denials' })}>the usage report</a>.
            </p>
          )}
          <List key={list.name} name={list.name} query={query} only={only} empty={empty} />
        </Tabs>
      </section>
    </>
  );
}

/** One request at a time, because a busy server admits few searches of one user. */
function useTotals(filters: Query) {
  const query = { ...filters, limit: 0 };
  return useAnswer(
    JSON.stringify(query),
    async (endpoint, signal) => {
      const { total, counts, isActivityUnknown } = await endpoint.get('grants', query, signal);
      const queue = (await endpoint.get('queue', query, signal)).total;
      const denials = (await endpoint.get('denials', query, signal)).total;
      return { holders: total, queue, borrows: counts?.borrowed ?? 0, denials, counts, isActivityUnknown };
    },
    { refreshMs: holdersRefreshMs },
  ).value;
}

interface ListProps {
  readonly name: (typeof lists)[number]['name'];
  readonly query: Query;
  readonly only: string | undefined;
  readonly empty: string;
}

function List({ name, query, only, empty }: ListProps) {
  const table = { query, empty, sortParameter: 'sort', isTerse: true };
  const grants = { ...table, path: 'grants', keyOf: ({ id }: { readonly id: string }) => id } as const;
  switch (name) {
    case 'holders':
      return (
        <ServerTable
          {...grants}
          label="Holders"
          query={{ ...query, only }}
          columns={grantColumns('all')}
          refreshMs={holdersRefreshMs}
        />
      );
    case 'borrows':
      return (
        <ServerTable
          {...grants}
          label="Borrows"
          query={{ ...query, only: 'borrowed' }}
          columns={borrowColumns('all')}
          initialSort="until"
        />
      );
    case 'queue':
      return (
        <ServerTable
          {...table}
          label="Queue"
          path="queue"
          columns={queueColumns('all')}
          keyOf={({ id, feature }) => `${id} ${feature}`}
        />
      );
    case 'denials':
      return (
        <ServerTable
          {...table}
          label="Denials"
          path="denials"
          columns={denialColumns('all')}
          keyOf={({ user, host, project, via, feature, count, code, at }) =>
            JSON.stringify([user, host, project, via, feature, count, code, at])
          }
          initialSort="-at"
        />
      );
  }
}
