import { foldCase } from '@lic/core/internal/policy';
import { allUserKeys } from '@lic/http-api/internal/users';
import { useMemo } from 'preact/hooks';
import { hasRole } from '../../page/connection.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { ActionButton } from '../../parts/confirmation.tsx';
import { Expiry } from '../../parts/expiry.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { SearchField, searched } from '../../parts/search-field.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { User } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';
import { issueFromList, issueKey, replaceKey } from './issue-actions.tsx';
import { type KeyOwner, keyActions } from './key-requests.tsx';
import { removeKey, removeLeavers } from './remove-actions.tsx';
import { Requirement } from './requirement.tsx';

/** The list may have 10 000 names, which is too much to load again after each checkout. */
const refreshMs = 15_000;

function kindOf({ isJob, isService }: KeyOwner): string {
  if (isService) return 'Service';
  return isJob ? 'Job' : 'Person';
}

const columns: readonly Column<KeyOwner>[] = [
  { title: 'Name', width: '30%', sortBy: ({ name }) => name, cell: ({ name }) => <User user={name} /> },
  { title: 'Type', width: '6rem', sortBy: kindOf, cell: kindOf },
  { title: 'Expires', width: '14rem', sortBy: ({ until }) => until, cell: (owner) => <Expiry {...owner} /> },
  {
    title: 'Seats in use',
    kind: 'number',
    width: '7rem',
    sortBy: ({ seats }) => seats,
    cell: ({ seats }) => numberText(seats),
  },
];

const actionColumn: Column<KeyOwner> = {
  title: 'Actions',
  kind: 'actions',
  width: '12rem',
  cell: (owner) => (
    <div class="row">
      {hasRole('admin') && <ActionButton action={replaceKey(owner)} />}
      <ActionButton action={removeKey(owner.name)} />
    </div>
  ),
};

/** The personal keys of hosted seats. Every role may see them. */
export function KeysView() {
  const answer = useAnswer(
    String(keyActions.value),
    (endpoint, signal) =>
      allUserKeys(async (request) => (await endpoint.admin<(typeof request)['verb']>(request, signal)).result),
    { isLive: false, refreshMs },
  );
  return (
    <Loaded answer={answer}>
      {({ users, isRequired }) => (
        <>
          <Requirement isRequired={isRequired} />
          <Owners users={users} />
        </>
      )}
    </Loaded>
  );
}

function Owners({ users }: { readonly users: readonly KeyOwner[] }) {
  const filter = foldCase(searched().trim());
  const rows = useMemo(() => users.filter(({ name }) => foldCase(name).includes(filter)), [users, filter]);
  const jobs = users.filter(({ isJob }) => isJob).length;
  const people = users.length - jobs;
  return (
    <Card
      title="Issued keys"
      note={`${countText(people, 'person', 'people')} and ${countText(jobs, 'job')}`}
      aside={
        <div class="row">
          {hasRole('helpdesk') && people > 0 && <ActionButton action={removeLeavers} look="plain" />}
          {hasRole('admin') && <ActionButton action={issueFromList} look="plain" />}
          {hasRole('admin') && <ActionButton action={issueKey} look="primary" />}
        </div>
      }
    >
      {users.length > 0 && <SearchField label="Filter by name" />}
      <Table
        label="Personal keys"
        rows={rows}
        columns={hasRole('helpdesk') ? [...columns, actionColumn] : columns}
        filter={filter}
        sortParameter="sort"
        initialSort="name"
        keyOf={({ name }) => name}
        empty={
          users.length > 0
            ? 'No matches.'
            : 'No personal keys have been issued yet. Giving each person their own key lets you revoke access when someone leaves.'
        }
      />
    </Card>
  );
}
