import type { HolderView } from '@lic/core';
import { plain } from '@lic/runtime/internal/text';
import { connection, hasRole } from '../../page/connection.ts';
import { ActionButton } from '../../parts/confirmation.tsx';
import type { Column, RowOf } from '../../parts/table.tsx';
import { Feature, Host, Moment, User } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { DenialReason } from './denial-reason.tsx';
import type { Grant } from './grant-actions.ts';
import { actionsOn } from './grant-actions.ts';
import { GrantState } from './grant-state.tsx';

/** On the page of a user, the columns that would say the same in each row are left out. */
type Scope = 'all' | 'user';

type Request = Pick<RowOf<'queue'>, keyof HolderView | 'groups' | 'feature' | 'version' | 'count'>;

const user: Column<Request> = { title: 'User', width: '17%', cell: (row) => <User user={row.user} /> };
const host: Column<Request> = {
  title: 'Host',
  sortKey: 'host',
  width: '23%',
  cell: (row) => <Host host={row.host} />,
};
const group: Column<Request> = {
  title: 'Group',
  sortKey: 'group',
  width: '12%',
  cell: ({ groups }) => groups && <bdi title={plain(groups.join(', '))}>{plain(groups.join(', '))}</bdi>,
};
const feature: Column<Request> = {
  title: 'Feature',
  sortKey: 'feature',
  width: '16%',
  cell: (row) => <Feature feature={row.feature} version={row.version} />,
};
const seats: Column<Request> = {
  title: 'Seats',
  sortKey: 'count',
  kind: 'number',
  width: '3.5rem',
  cell: ({ count }) => numberText(count),
};

/** Most requests have none of these texts. */
const detailColumn = (title: string, field: 'via' | 'project' | 'label', width: string): Column<Request> => ({
  title,
  width,
  isNeededBy: (row) => row[field] !== undefined,
  cell: ({ [field]: text }) => text && <bdi title={plain(text)}>{plain(text)}</bdi>,
});
const details = [
  { ...detailColumn('Via', 'via', '10%'), hint: 'The service that asked for the user' },
  detailColumn('Project', 'project', '12%'),
  detailColumn('Label', 'label', '20%'),
];

function requestColumns(scope: Scope): readonly Column<Request>[] {
  if (scope === 'user') return [feature, host, ...details];
  if (!connection.current.me.seesNames) return [user, feature];
  return [{ ...user, sortKey: 'user' }, host, ...(hasRole('viewer') ? [group] : []), feature, ...details];
}

function timeColumn<Row>(title: string, sortKey: string, timeIn: (row: Row) => string | undefined): Column<Row> {
  const cell = (row: Row) => {
    const at = timeIn(row);
    return at && <Moment at={at} length="local" />;
  };
  return { title, sortKey, width: '9.25rem', cell };
}

const since: Column<Grant> = {
  title: 'Since',
  sortKey: 'since',
  width: '6rem',
  cell: (grant) => <Moment at={grant.since} length="short" />,
};
const state: Column<Grant> = {
  title: 'State',
  sortKey: 'state',
  width: '18%',
  cell: (grant) => <GrantState grant={grant} />,
};

function actionColumns(width: string): readonly Column<Grant>[] {
  const cell = (grant: Grant) => (
    <div class="row">
      {actionsOn(grant).map((action) => (
        <ActionButton key={action.buttonText} action={action} look={action.icon ? 'grave' : 'small'} />
      ))}
    </div>
  );
  return hasRole('helpdesk') ? [{ title: 'Actions', kind: 'actions', width, cell }] : [];
}

export const grantColumns = (scope: Scope): readonly Column<Grant>[] => [
  ...requestColumns(scope),
  seats,
  since,
  state,
  ...actionColumns('var(--holder-actions)'),
];

export const borrowColumns = (scope: Scope): readonly Column<Grant>[] => [
  ...requestColumns(scope),
  seats,
  since,
  timeColumn<Grant>('Until', 'until', ({ until }) => until),
  ...actionColumns('6rem'),
];

export const queueColumns = (scope: Scope): readonly Column<RowOf<'queue'>>[] => [
  ...requestColumns(scope),
  seats,
  {
    title: 'Position',
    sortKey: 'position',
    width: '6rem',
    cell: ({ position, isAtLimit }) => (isAtLimit === true ? 'At limit' : numberText(position)),
  },
  timeColumn<RowOf<'queue'>>('Times out at', 'until', ({ until }) => until),
];

export const denialColumns = (scope: Scope): readonly Column<RowOf<'denials'>>[] => [
  ...requestColumns(scope).filter((column) => column !== group),
  timeColumn<RowOf<'denials'>>('When', 'at', ({ at }) => at),
  { title: 'Count', sortKey: 'times', kind: 'number', width: '4rem', cell: ({ times }) => numberText(times) },
  {
    title: 'Reason',
    sortKey: 'code',
    kind: 'prose',
    width: '50%',
    cell: (row) => <DenialReason {...row} />,
  },
];
