import type { StatusEvent } from '@lic/http-api/internal';
import { plain } from '@lic/runtime/internal/text';
import { useMemo } from 'preact/hooks';
import { coveredBy, findPools } from '../../api/pools.ts';
import { connection } from '../../page/connection.ts';
import { linkTo, route } from '../../page/route.ts';
import { Card } from '../../parts/blocks.tsx';
import { type Column, type RowOf, ServerTable } from '../../parts/table.tsx';
import { Feature, Host, Name, User } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { HolderLists } from '../holders/holder-lists.tsx';
import { PoolTable } from '../seats/pool-table.tsx';

const coveredShown = 20;

const userColumns: readonly Column<RowOf<'users'>>[] = [
  { title: 'User', sortKey: 'user', width: '22%', cell: ({ user }) => <User user={user} /> },
  {
    title: 'Groups',
    sortKey: 'group',
    width: '22%',
    cell: ({ groups }) => groups.length > 0 && <Name text={groups.join(', ')} />,
  },
  { title: 'Hosts', width: '45%', cell: ({ hosts }) => hosts.length > 0 && <Host host={hosts.join(', ')} /> },
  {
    title: 'Seats in use',
    sortKey: 'seats',
    kind: 'number',
    width: '6rem',
    cell: ({ seats }) => (seats === 0 ? <span class="muted zero">0</span> : numberText(seats)),
  },
];

/** Features are found in the page, which has all of them; users and hosts by the server. */
export function SearchView({ status: { pools } }: { readonly status: StatusEvent }) {
  const q = route.value.parameters['q']?.trim() ?? '';
  const found = useMemo(() => findPools(pools, q), [pools, q]);
  // A feature that only a suite or tokens serve has a page, but no pool.
  const covered = [...new Set(found.flatMap(coveredBy))].filter(
    (name) => q !== '' && name.toLowerCase().includes(q.toLowerCase()),
  );
  return (
    <>
      {found.length > 0 && (
        <Card title="Features">
          {covered.length > 0 && (
            <p class="row links">
              {covered.slice(0, coveredShown).map((name) => (
                <Feature
                  key={name}
                  feature={name}
                  version="from a suite or tokens"
                  href={linkTo('feature', { name })}
                />
              ))}
              {covered.length > coveredShown && <small>and {numberText(covered.length - coveredShown)} more</small>}
            </p>
          )}
          <PoolTable pools={found} filter={q} limit={5} />
        </Card>
      )}
      {connection.current.me.seesNames && (
        <Card title="Users" aside={q !== '' && <a href={linkTo('user', { name: q })}>Look up user “{plain(q)}”</a>}>
          <ServerTable
            label="Users"
            path="users"
            query={{ q }}
            columns={userColumns}
            keyOf={({ user }) => user}
            limit={6}
            isTerse
            empty="No matching users."
          />
        </Card>
      )}
      <HolderLists q={q} />
    </>
  );
}
