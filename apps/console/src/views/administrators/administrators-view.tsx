import { hasRole, isHosted } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Badge, Card } from '../../parts/blocks.tsx';
import { type Action, ActionButton } from '../../parts/confirmation.tsx';
import { Expiry } from '../../parts/expiry.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Moment, Name } from '../../parts/texts.tsx';
import type { Administrator } from './administrator-actions.tsx';
import { addAdministrator, endSignIns, isMe, removeAdministrator, replaceSecret } from './administrator-actions.tsx';

const personColumns: readonly Column<{ readonly name: string; readonly role: string }>[] = [
  {
    title: 'Name',
    sortBy: ({ name }) => name,
    cell: ({ name }) => (
      <>
        <b>
          <Name text={name} />
        </b>{' '}
        {isMe(name) && <Badge>You</Badge>}
      </>
    ),
  },
  { title: 'Role', sortBy: ({ role }) => role, cell: ({ role }) => role },
];

const expiryColumn: Column<Administrator> = {
  title: 'Expires',
  sortBy: ({ until }) => until,
  cell: ({ until, hasEnded }) => <Expiry until={until} hasExpired={hasEnded} />,
};

export function AdministratorsView() {
  return (
    <Restricted needs="viewer" to="see the administrators">
      <Administrators />
    </Restricted>
  );
}

function Administrators() {
  const answer = useAnswer(
    'admins',
    async (endpoint, signal) => (await endpoint.admin({ verb: 'admins' }, signal)).result,
  );
  const current = answer.value;
  const signIns = current?.signIns;
  const note = isHosted()
    ? "The vendor's support can replace the secret of the first administrator, admin."
    : "Roles apply on all servers. A server's admin.token also grants full access.";
  return (
    <>
      <Card
        title="Roles and secrets"
        note={note}
        aside={hasRole('admin') && <ActionButton action={addAdministrator} look="primary" />}
      >
        <Loaded answer={answer}>
          {(roster) => (
            <Table<Administrator>
              label="Administrators"
              rows={roster.administrators}
              columns={[
                ...personColumns,
                expiryColumn,
                ...actionColumns((one: Administrator) => [replaceSecret(one), removeAdministrator(one)]),
              ]}
              initialSort="name"
              keyOf={({ name }) => name}
              empty="There are no named administrators."
            />
          )}
        </Loaded>
      </Card>
      {current && signIns && (
        <Card title="Signed in" note="These users get their role from the identity provider.">
          <Table<(typeof signIns)[number]>
            label="Sign-ins"
            rows={signIns}
            columns={[
              ...personColumns,
              { title: 'Until', cell: ({ until }) => <Moment at={until} length="local" /> },
              ...actionColumns(({ name }: { readonly name: string }) => [endSignIns(name)]),
            ]}
            initialSort="name"
            keyOf={({ subject, until }) => `${subject} ${until}`}
            empty="No users are signed in."
          />
        </Card>
      )}
    </>
  );
}

/** The column of buttons, which only an `admin` has. */
function actionColumns<Row>(actionsOf: (row: Row) => readonly Action[]): Column<Row>[] {
  if (!hasRole('admin')) return [];
  const cell = (row: Row) => (
    <div class="row">
      {actionsOf(row).map((action) => (
        <ActionButton key={action.buttonText} action={action} />
      ))}
    </div>
  );
  return [{ title: 'Actions', kind: 'actions', cell }];
}
