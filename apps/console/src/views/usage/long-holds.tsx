import type { Usage } from '@lic/http-api';
import { plain } from '@lic/runtime/internal/text';
import { poolKey } from '../../api/pools.ts';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature, User } from '../../parts/texts.tsx';
import { numberText } from '../../text/numbers.ts';
import { durationText } from '../../text/times.ts';
import { CsvButton } from './csv-button.tsx';
import { linkToReport, type Period } from './period.ts';

type Row = Usage['longHolds'][number];

function figure(
  title: string,
  hint: string,
  sortBy: (row: Row) => number,
  text: (value: number) => string = numberText,
): Column<Row> {
  return { title, hint, kind: 'number', sortBy, cell: (row) => text(sortBy(row)) };
}

const columns: readonly Column<Row>[] = [
  { title: 'User', sortBy: ({ user }) => user, cell: ({ user }) => <User user={user} /> },
  {
    title: 'Feature',
    sortBy: poolKey,
    cell: ({ feature, version, pool }) => (
      <Feature feature={feature} version={version} href={linkToReport({ feature, version, pool })} />
    ),
  },
  figure(
    'Requests blocked',
    'Requests by other users that were queued or denied during these holds',
    ({ blocked }) => blocked,
  ),
  figure('Holds', 'Long holds during which others waited or were denied', ({ holds }) => holds),
  figure('Overnight', 'Long holds that were still open at 03:00', ({ overnight }) => overnight),
  figure(
    'Held for',
    'The longest a seat had been held when someone else needed it',
    ({ longestMs }) => longestMs,
    durationText,
  ),
  { title: 'Suggested rule', kind: 'prose', cell: ({ rule }) => <code>{plain(rule)}</code> },
];

/** Who kept seats for long while others got none. */
export function LongHolds({ usage: { longHolds }, period }: { readonly usage: Usage; readonly period: Period }) {
  const table = (kind: Row['kind'], label: string) => (
    <>
      <h2>{label}</h2>
      <Table
        label={label}
        rows={longHolds.filter((row) => row.kind === kind)}
        columns={columns}
        keyOf={(row) => `${poolKey(row)} ${row.pool} ${row.user}`}
        limit={10}
        empty="None that blocked other users."
      />
    </>
  );
  return (
    <>
      <div class="spread">
        <p class="muted">Seats that had been held for 10 hours or more while others waited or were denied.</p>
        <CsvButton table="longHolds" query={period} />
      </div>
      {table('grant', 'Long checkouts')}
      <small>
        The usage record does not show whether a holder was working. <code>idle</code> frees a seat only if the
        application reports that its user is inactive.
      </small>
      {table('borrow', 'Long borrows')}
    </>
  );
}
