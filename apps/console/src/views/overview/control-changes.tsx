import { type ControlChange, controlReasonText } from '@lic/protocol/internal';
import { Badge, Card } from '../../parts/blocks.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Moment, Name } from '../../parts/texts.tsx';

const unplanned: ReadonlySet<string> = new Set(['failover', 'election', 'alarm']);

const columns: readonly Column<ControlChange>[] = [
  { title: 'When', cell: ({ since }) => <Moment at={since} /> },
  {
    title: 'Type',
    cell: ({ reason }) => (unplanned.has(reason) ? <Badge tone="warning">Failover</Badge> : <Badge>Planned</Badge>),
  },
  {
    title: 'What happened',
    kind: 'prose',
    cell: (change) => <Name text={`${change.server} took control because ${controlReasonText(change)}.`} />,
  },
];

export function ControlChanges({ changes }: { readonly changes: readonly ControlChange[] }) {
  return (
    <Card title="Recent failovers">
      <Table
        label="Changes of control"
        rows={changes}
        columns={columns}
        limit={5}
        empty="None since the servers started."
      />
    </Card>
  );
}
