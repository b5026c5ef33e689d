import type { Usage } from '@lic/http-api';
import type { FeatureUse } from '@lic/protocol/api';
import { Meter } from '../../parts/gauges.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Name, User } from '../../parts/texts.tsx';
import { numberText, sumOf } from '../../text/numbers.ts';
import { hoursText } from './wording.ts';

export interface Share extends Pick<Usage['projects'][number], 'feature' | 'pool' | 'grants' | 'seatMs' | 'units'> {
  readonly name: string;
}

/** The use of a suite or of tokens is listed by the features that took them. */
export function sharesOf({ feature, pool }: FeatureUse, shares: readonly Share[]): readonly Share[] {
  return shares.filter((one) => one.pool === feature || (one.feature === feature && one.pool === pool?.feature));
}

interface RankingProps {
  readonly title: string;
  readonly unit: string;
  readonly rows: readonly Share[];
}

/** Users, groups or projects by their use of one feature. */
export function Ranking({ title, unit, rows }: RankingProps) {
  const totals = [...Map.groupBy(rows, ({ name }) => name)]
    .map(([name, same]) => ({
      name,
      grants: sumOf(same, ({ grants }) => grants),
      amount: sumOf(same, ({ seatMs, units = 0 }) => (unit === 'unit' ? units : seatMs)),
    }))
    .sort((a, b) => b.amount - a.amount);
  const nameCell = (name: string) => {
    if (name === '') return <span class="muted">{title === 'User' ? 'Unknown' : `No ${title.toLowerCase()}`}</span>;
    return title === 'User' ? <User user={name} /> : <Name text={name} />;
  };
  const columns: Column<(typeof totals)[number]>[] = [
    { title, sortBy: ({ name }) => name, cell: ({ name }) => nameCell(name) },
    {
      title: { unit: 'Units', token: 'Token hours' }[unit] ?? 'Seat hours',
      kind: 'number',
      sortBy: ({ amount }) => amount,
      cell: ({ amount }) => (
        <span class="share">
          <Meter share={amount / (totals[0]?.amount || 1)} /> {unit === 'unit' ? numberText(amount) : hoursText(amount)}
        </span>
      ),
    },
  ];
  if (unit !== 'unit')
    columns.push({
      title: 'Checkouts',
      kind: 'number',
      sortBy: ({ grants }) => grants,
      cell: ({ grants }) => numberText(grants),
    });
  return (
    <Table
      label={`Use by ${title.toLowerCase()}`}
      rows={totals}
      columns={columns}
      keyOf={({ name }) => name}
      limit={title === 'User' ? 16 : 8}
      empty="No usage."
    />
  );
}
