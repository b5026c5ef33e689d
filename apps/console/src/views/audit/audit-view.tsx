import { actionText } from '@lic/protocol/internal/api';
import { isHosted } from '../../page/connection.ts';
import { Card } from '../../parts/blocks.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { SearchField, searched } from '../../parts/search-field.tsx';
import { type Column, type RowOf, ServerTable } from '../../parts/table.tsx';
import { Moment, Name } from '../../parts/texts.tsx';
import { isServerToken } from '../../text/stored-wording.ts';

/** A hosting process acts with its server's own token, which no customer has. */
const actorText = (by: string): string => (isHosted() && isServerToken(by) ? 'The vendor' : by);

const columns: readonly Column<RowOf<'acts'>>[] = [
  { title: 'When', kind: 'half', width: '15rem', cell: ({ at, done = at }) => <Moment at={done} /> },
  {
    title: 'Who',
    width: '14rem',
    cell: ({ by }) => (
      <b>
        <Name text={actorText(by)} />
      </b>
    ),
  },
  {
    title: 'What',
    kind: 'prose',
    cell: (action) => (
      <span class={action.refused && 'refused'}>
        <Name text={actionText(action)} />
      </span>
    ),
  },
];

export function AuditView() {
  return (
    <Restricted needs="viewer" to="see the audit trail">
      <Card
        title="Administrative actions"
        note="The last 10,000 in the usage record, newest first"
        aside={<SearchField label="Filter actions" />}
      >
        <ServerTable
          label="Administrative actions"
          path="acts"
          query={{ q: searched() }}
          columns={columns}
          empty={searched() === '' ? 'No administrative actions yet.' : 'No matches.'}
        />
      </Card>
    </Restricted>
  );
}
