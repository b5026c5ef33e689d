import { plain } from '@lic/runtime/internal/text';
import { allNamedSeats } from '../../api/all-pages.ts';
import { type Pool, poolKey } from '../../api/pools.ts';
import { hasRole } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { type Action, ActionButton, sending } from '../../parts/confirmation.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { isHelpdesk, Restricted } from '../../parts/permissions.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Moment, User } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';

type SeatColumn = Column<{ readonly user: string; readonly since: string }>;

const columns: readonly SeatColumn[] = [
  { title: 'User', sortBy: ({ user }) => user, cell: ({ user }) => <User user={user} /> },
  { title: 'Since', sortBy: ({ since }) => since, cell: ({ since }) => <Moment at={since} length="local" /> },
];

/** The owners of a pool's seats; nothing for a pool without named users. */
export function NamedUsers({ pool }: { readonly pool: Pool }) {
  const { named, count } = pool;
  if (named === undefined) return null;
  return (
    <Card
      title={`Named users of ${plain(poolKey(pool))}`}
      note={
        <>
          {numberText(named.seats)} of {numberText(count)} seats are assigned. {numberText(named.changesLeft)} can be
          reassigned before <Moment at={named.until} />.
        </>
      }
      aside={hasRole('helpdesk') && <ActionButton action={nameUser(pool)} look="plain" />}
    >
      <Restricted needs={isHelpdesk() ? 'helpdesk' : 'viewer'} to="see the named users">
        <Owners pool={pool} />
      </Restricted>
    </Card>
  );
}

function Owners({ pool }: { readonly pool: Pool }) {
  const { feature, version } = pool;
  const answer = useAnswer(feature, (endpoint, signal) => allNamedSeats(endpoint, feature, signal));
  const actions: SeatColumn = {
    title: 'Actions',
    kind: 'actions',
    cell: ({ user }) => (
      <div class="row">
        <ActionButton action={freeSeat(pool, user)} />
      </div>
    ),
  };
  return (
    <Loaded answer={answer}>
      {({ seats, cut }) => (
        <>
          <Table
            label={`Named users of ${version}`}
            rows={seats.filter((seat) => seat.version === version && !seat.isFree)}
            columns={hasRole('helpdesk') ? [...columns, actions] : columns}
            limit={10}
            keyOf={({ user }) => user}
            empty="No seats are assigned yet."
          />
          {cut && <small>Only the first {numberText(seats.length)} are listed.</small>}
        </>
      )}
    </Loaded>
  );
}

const nameUser = (pool: Pool): Action => ({
  buttonText: 'Assign a seat',
  title: `Assign a seat of ${poolKey(pool)}`,
  input: { label: 'User' },
  ...sending((user) => ({ verb: 'name', feature: pool.feature, version: pool.version, user })),
});

const freeSeat = (pool: Pool, user: string): Action => ({
  buttonText: 'Free the seat',
  title: `Free the seat of ${user}`,
  isHarmful: true,
  ...sending(() => ({ verb: 'name', feature: pool.feature, version: pool.version, free: user })),
});
