import type { Usage } from '@lic/http-api';
import { Badge } from '../../parts/blocks.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Feature, Name } from '../../parts/texts.tsx';
import { denialTitle } from '../../text/denials.ts';
import { numberText } from '../../text/numbers.ts';
import { linkToReport } from './period.ts';

const causes = {
  capacity: <Badge tone="warning">Lack of seats</Badge>,
  policy: <Badge tone="info">Policy</Badge>,
  other: <Badge>Other</Badge>,
};

const columns: readonly Column<Usage['denials'][number]>[] = [
  {
    title: 'Feature',
    sortBy: ({ feature }) => feature,
    cell: ({ feature }) => <Feature feature={feature} href={linkToReport({ feature })} />,
  },
  { title: 'Cause', kind: 'state', sortBy: ({ cause }) => cause, cell: ({ cause }) => cause && causes[cause] },
  {
    title: 'Reason',
    kind: 'prose',
    sortBy: ({ code }) => denialTitle(code),
    cell: ({ code }) => (
      <>
        <Name text={denialTitle(code)} />{' '}
        <small>
          <Name text={code} />
        </small>
      </>
    ),
  },
  { title: 'Count', kind: 'number', sortBy: ({ times }) => times, cell: ({ times }) => numberText(times) },
  { title: 'People', kind: 'number', sortBy: ({ users }) => users, cell: ({ users }) => numberText(users) },
];

/** The denials of a period, by feature and code. */
export function DenialCounts({ denials }: Pick<Usage, 'denials'>) {
  return (
    <Table
      label="Denials by cause"
      rows={denials}
      columns={columns}
      keyOf={({ feature, code }) => `${feature} ${code}`}
      empty="No denials in this period."
    />
  );
}
