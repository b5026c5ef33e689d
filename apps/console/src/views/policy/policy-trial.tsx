import type { PolicyIssues, PolicyPreview } from '../../api/admin-results.ts';
import { Callout, type Tone } from '../../parts/blocks.tsx';
import { Changes } from '../../parts/changes.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { Message, Name, Person } from '../../parts/texts.tsx';
import { countText, numberText } from '../../text/numbers.ts';

const columns: readonly Column<PolicyPreview['denied'][number]>[] = [
  { title: 'User and host', cell: ({ user, host }) => <Person user={user} host={host} /> },
  { title: 'Feature', cell: ({ feature }) => <Name text={feature} /> },
  {
    title: 'Rule',
    kind: 'prose',
    cell: ({ rule, has }) => (
      <>
        Line {rule.line}
        {has !== undefined && `, ${numberText(has)} held or queued`}{' '}
        <small class="below">
          <Name text={rule.text} />
        </small>
      </>
    ),
  },
];

function namesText(names: readonly string[], count = names.length): string {
  const more = count > names.length ? ` and ${count - names.length} more` : '';
  return count === 0 ? '–' : `${names.join(', ')}${more}`;
}

const groupColumns: readonly Column<PolicyPreview['groups'][number]>[] = [
  { title: 'Group', cell: ({ kind, name }) => <Name text={kind === 'group' ? name : `${name} (hosts)`} /> },
  { title: 'Joins', kind: 'prose', cell: ({ joins, joinCount }) => <Name text={namesText(joins, joinCount)} /> },
  { title: 'Leaves', kind: 'prose', cell: ({ leaves, leaveCount }) => <Name text={namesText(leaves, leaveCount)} /> },
];

/** The preview of a policy, as `lic policy check` prints it. */
export function PolicyTrial({
  preview,
  isAlert = false,
}: {
  readonly preview: PolicyPreview;
  readonly isAlert?: boolean;
}) {
  const { added, removed, groups, denied, remarks, warnings, reordered, directoryGroups, matching, prices } = preview;
  return (
    <>
      <Callout tone={denied.length > 0 ? 'warning' : 'good'} isAlert={isAlert}>
        {deniedText(preview)}
      </Callout>
      {warnings.length > 0 && (
        <Issues tone="warning" title="These lines may not do what you intend." issues={warnings} isAlert={isAlert} />
      )}
      <Changes
        added={[...added, ...directoryGroups.added, ...matching.added, ...prices.added]}
        removed={[...removed, ...directoryGroups.removed, ...matching.removed, ...prices.removed]}
        reordered={reordered}
      />
      {groups.length > 0 && (
        <Table label="Who joins and leaves" rows={groups} columns={groupColumns} limit={5} empty="" />
      )}
      {denied.length > 0 && <Table label="Who would be denied" rows={denied} columns={columns} limit={5} empty="" />}
      {remarks.length > 0 && (
        <Issues
          tone="info"
          title="These rules have no effect, or only a partial effect, with the active licenses."
          issues={remarks}
          isAlert={isAlert}
        />
      )}
    </>
  );
}

export function Issues({
  tone,
  title,
  issues,
  isAlert = true,
}: {
  readonly tone: Tone;
  readonly title: string;
  readonly issues: PolicyIssues;
  readonly isAlert?: boolean;
}) {
  return (
    <Callout tone={tone} isAlert={isAlert}>
      <b>{title}</b>
      <ul>
        {issues.map(({ line, message }) => (
          <li key={`${line} ${message}`}>
            Line {line}: <Message text={message} />
          </li>
        ))}
      </ul>
    </Callout>
  );
}

/** What a policy does to current holders and waiting users. */
function deniedText({ deniedCount, cautions = [] }: PolicyPreview): string {
  const denied =
    deniedCount === 0
      ? 'No current holder or waiting user is excluded or above a limit.'
      : `${countText(deniedCount, 'holder or waiting user', 'holders or waiting users')} would be denied. Holders keep their current seats but can't check out more. Checkouts that could never be granted leave the queue.`;
  return [denied, ...cautions].join(' ');
}
