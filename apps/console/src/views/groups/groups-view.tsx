import { plain } from '@lic/runtime/internal/text';
import { Fragment } from 'preact';
import { groupsNamed } from '../../api/all-pages.ts';
import { linkTo, route } from '../../page/route.ts';
import { useAnswer } from '../../page/use-answer.ts';
import { Card } from '../../parts/blocks.tsx';
import { Loaded } from '../../parts/loaded.tsx';
import { Restricted } from '../../parts/permissions.tsx';
import { SearchField, searched } from '../../parts/search-field.tsx';
import { type Column, type RowOf, ServerTable, Table } from '../../parts/table.tsx';
import { Feature, Host, Name, User } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';

type Group = RowOf<'groups'>;
type Member = Group['members'][number];

const rulesShownMax = 3;
const sizeOf = ({ members, membersLeftOut = 0 }: Group): number => members.length + membersLeftOut;
const holdersOf = ({ members, holders }: Group): number =>
  holders ?? members.filter(({ holds }) => holds.length > 0).length;

const groupColumns: readonly Column<Group>[] = [
  {
    title: 'Group',
    kind: 'name',
    cell: ({ kind, name, directory }) => (
      <a href={linkTo('groups', { name })}>
        <b>
          <Name text={name} />
        </b>{' '}
        {kind === 'hostGroup' && <small>hosts</small>}
        {directory !== undefined && <small>directory</small>}
      </a>
    ),
  },
  { title: 'Members', kind: 'number', cell: (group) => numberText(sizeOf(group)) },
  { title: 'Holding seats', kind: 'number', cell: (group) => numberText(holdersOf(group)) },
  {
    title: 'Rules',
    kind: 'prose',
    cell: ({ rules, rulesLeftOut = 0 }) => {
      const count = rules.length + rulesLeftOut;
      if (count === 0) return <span class="muted">None</span>;
      const shown = rules.slice(0, rulesShownMax).map(({ text }) => text);
      const more = count > shown.length ? [`and ${count - shown.length} more`] : [];
      return <Name text={[...shown, ...more].join('; ')} />;
    },
  },
];

const heldColumn: Column<Member> = {
  title: 'Checked out',
  kind: 'prose',
  sortBy: ({ holds }) => holds[0],
  cell: ({ holds, holdsLeftOut }) => (
    <>
      {holds.map((feature, index) => (
        <Fragment key={feature}>
          {index > 0 && '· '}
          <Feature feature={feature} />{' '}
        </Fragment>
      ))}
      {holdsLeftOut !== undefined && `and ${numberText(holdsLeftOut)} more`}
    </>
  ),
};
const throughColumn: Column<Member> = {
  title: 'Nested group',
  sortBy: ({ through }) => through,
  cell: ({ through }) => through !== undefined && <Name text={through} />,
};
const nameOf = ({ name }: Member) => name;
const memberColumns: Record<Group['kind'], readonly Column<Member>[]> = {
  group: [{ title: 'User', width: '14rem', sortBy: nameOf, cell: ({ name }) => <User user={name} /> }, heldColumn],
  hostGroup: [{ title: 'Host', width: '14rem', sortBy: nameOf, cell: ({ name }) => <Host host={name} /> }, heldColumn],
};

/** The groups of the policy, or the one that the parameter `name` names. */
export function GroupsView() {
  const { name } = route.value.parameters;
  return (
    <Restricted needs="viewer" to="see the groups">
      {name === undefined ? <AllGroups /> : <OneGroup name={name} />}
    </Restricted>
  );
}

function AllGroups() {
  return (
    <Card
      title="All groups"
      note={
        <>
          As defined in <a href={linkTo('policy')}>the active policy</a>
        </>
      }
      aside={<SearchField label="Filter by group or member" />}
    >
      <ServerTable
        label="Groups of the policy"
        path="groups"
        query={{ q: searched() }}
        columns={groupColumns}
        keyOf={({ kind, name }) => `${kind} ${name}`}
        empty={searched() === '' ? 'The policy has no groups.' : 'No matches.'}
      />
    </Card>
  );
}

/** A group of users and a group of hosts may have the same name. */
function OneGroup({ name }: { readonly name: string }) {
  return (
    <Loaded answer={useAnswer(name, (endpoint, signal) => groupsNamed(endpoint, name, signal))}>
      {(rows) =>
        rows.length === 0 ? (
          <p class="muted">The policy has no group "{plain(name)}".</p>
        ) : (
          rows.map((group) => <GroupCard key={group.kind} group={group} />)
        )
      }
    </Loaded>
  );
}

function GroupCard({ group }: { readonly group: Group }) {
  const { kind, name, directory, members, membersLeftOut, rules, rulesLeftOut } = group;
  return (
    <Card
      title={plain(kind === 'group' ? name : `${name} (hosts)`)}
      note={`${countText(sizeOf(group), 'member')}, ${numberText(holdersOf(group))} holding seats`}
      aside={
        <div class="row links">
          {kind === 'group' && <a href={linkTo('holders', { group: name })}>View holders</a>}
          {kind === 'group' && <a href={linkTo('usage', { tab: 'payers', payer: name })}>View costs</a>}
          <a href={linkTo('groups')}>All groups</a>
        </div>
      }
    >
      <h3>Rules</h3>
      {rules.length === 0 ? (
        <p class="muted">No rules refer to this group.</p>
      ) : (
        <ul>
          {rules.map(({ line, text }) => (
            <li key={`${line} ${text}`}>
              <Name text={text} /> <small>line {line}</small>
            </li>
          ))}
        </ul>
      )}
      {rulesLeftOut !== undefined && <p class="muted">Not listed: {countText(rulesLeftOut, 'rule')}.</p>}
      <h3>Members</h3>
      {directory !== undefined && (
        <p class="muted">
          From the directory group <Name text={directory} />.
        </p>
      )}
      {membersLeftOut !== undefined && (
        <p class="muted">Not listed: {countText(membersLeftOut, 'member')}. Those without seats are left out first.</p>
      )}
      <Table
        label={plain(`Members of ${name}`)}
        rows={members}
        columns={members.some(({ through }) => through) ? [...memberColumns[kind], throughColumn] : memberColumns[kind]}
        keyOf={nameOf}
        initialSort={kind === 'group' ? 'user' : 'host'}
        empty="This group has no members."
      />
    </Card>
  );
}
