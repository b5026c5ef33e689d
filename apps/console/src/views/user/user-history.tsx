import { dayMs } from '@lic/runtime/internal/durations';
import { nowMs } from '../../page/clock.ts';
import { route, setParameters } from '../../page/route.ts';
import { Badge, Card } from '../../parts/blocks.tsx';
import { Choice } from '../../parts/choice.tsx';
import { type Column, type RowOf, ServerTable } from '../../parts/table.tsx';
import { Tabs } from '../../parts/tabs.tsx';
import { Feature, Host, Moment, Name } from '../../parts/texts.tsx';
import { holderNotes } from '../../text/holder-notes.ts';
import { countText, numberText } from '../../text/numbers.ts';
import { dayOf, elapsedText, userZone } from '../../text/times.ts';
import { DenialReason } from '../holders/denial-reason.tsx';

type UserEvent = RowOf<'usage/user'>;

const periods = [
  ['30', '30 days'],
  ['90', '90 days'],
  ['365', '12 months'],
] as const;

/** Each reload reads the usage record, so the history does not follow every checkout of the site. */
const refreshMs = 30_000;

const outcomes: Readonly<Record<string, string>> = {
  checkedIn: 'checked in',
  reclaimed: 'reclaimed because the client stopped responding',
  disconnected: 'client disconnected',
  revoked: 'revoked',
  removed: 'removed by an administrator',
  idle: 'released after being idle',
  sessionEnded: 'client exited',
  superseded: 'ended by a new license',
  recovered: 'ended by a server recovery',
  granted: 'then granted',
  waitOver: 'then timed out',
};

const when: Column<UserEvent> = {
  title: 'When',
  kind: 'half',
  width: '16.5rem',
  cell: ({ at }) => <Moment at={at} hasWeekday />,
};
const request: readonly Column<UserEvent>[] = [
  when,
  {
    title: 'Feature',
    width: '15%',
    cell: ({ feature, version }) => <Feature feature={feature} version={version} />,
  },
  { title: 'Host', width: '20%', cell: ({ host }) => <Host host={host} /> },
];
const columns = (title: string): readonly Column<UserEvent>[] => [
  ...request,
  { title, kind: 'prose', width: '50%', cell: (event) => <Happening event={event} /> },
];

const tabs = [
  { name: 'denials', label: 'Denials' },
  { name: 'history', label: 'History' },
] as const;

/** A user's denials, or all grants, waits and denials, from the usage record. */
export function UserHistory({ user }: { readonly user: string }) {
  const { parameters } = route.value;
  const [days, periodText] = periods.find(([one]) => one === parameters['days']) ?? periods[0];
  const { name, label } = tabs.find((tab) => tab.name === parameters['tab']) ?? tabs[0];
  const from = dayOf(new Date(nowMs.value - Number(days) * dayMs));
  return (
    <Card
      title="Denials and history"
      aside={<Choice label="Period" options={periods} chosen={days} onChoose={(days) => setParameters({ days })} />}
    >
      <Tabs label="History" tabs={tabs} chosen={name} onChoose={(tab) => setParameters({ tab })}>
        <ServerTable
          key={name}
          label={label}
          path="usage/user"
          query={{ user, from, zone: userZone, kind: name === 'denials' ? 'denial' : undefined }}
          columns={columns(name === 'denials' ? 'Reason' : 'Event')}
          limit={10}
          isTerse
          isLive={false}
          refreshMs={refreshMs}
          empty={`${name === 'denials' ? 'No denials' : 'No activity'} in the last ${periodText}.`}
        />
      </Tabs>
    </Card>
  );
}

function Happening({ event }: { readonly event: UserEvent }) {
  const { kind, at, until, count, outcome, code = '', times = 1, reason, rule } = event;
  if (kind === 'denial')
    return (
      <>
        <DenialReason
          code={code}
          message={reason}
          rule={rule && { source: 'policy', where: `line ${rule.line}`, text: rule.text }}
        />{' '}
        {times > 1 && <small>{numberText(times)} times</small>} <Notes notes={holderNotes(event)} />
      </>
    );
  const lasted = until === undefined ? '' : ` for ${elapsedText(Date.parse(until) - Date.parse(at))}`;
  const seats = countText(count, 'seat');
  const did = {
    grant: `${until === undefined ? 'Holds' : 'Held'} ${seats}`,
    borrow: `Borrowed ${seats}`,
    wait: until === undefined ? 'Waiting' : 'Waited',
    units: `Used ${countText(count, 'unit')}`,
  }[kind];
  const notes = [...(outcome ? [outcomes[outcome] ?? outcome] : []), ...holderNotes(event)];
  return (
    <>
      {kind === 'wait' ? <Badge tone="info">{did + lasted}</Badge> : did + lasted} <Notes notes={notes} />
    </>
  );
}

function Notes({ notes }: { readonly notes: readonly string[] }) {
  return (
    <span class="muted">
      <Name text={notes.map((note) => `· ${note}`).join(' ')} />
    </span>
  );
}
