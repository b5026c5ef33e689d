import type { StatusEvent } from '@lic/http-api';
import { plain } from '@lic/interfaces';
import { controlReasonText } from '@lic/protocol';
import { describeForming } from '@lic/protocol/api';
import { withoutScheme } from '@lic/runtime/internal/addresses';
import { connection } from '../../page/connection.ts';
import { Badge, Card, type Parent, type Tone } from '../../parts/blocks.tsx';
import { Moment } from '../../parts/texts.tsx';
import { mayBeWitness } from './witness.ts';

export type Server = StatusEvent['servers'][number];

const states: Record<Server['state'], { readonly label: string; readonly tone?: Tone; readonly description: string }> =
  {
    'in-control': { label: 'In control', tone: 'info', description: 'Grants the seats.' },
    standby: { label: 'Stand-by', description: 'Keeps a copy, and is ready to take over.' },
    candidate: { label: 'Candidate', tone: 'warning', description: 'Asks the others for their votes.' },
    forming: { label: 'Forming', tone: 'warning', description: 'Waits for the others, to form the triad.' },
    learner: { label: 'Joining', tone: 'warning', description: 'Receives the log, and has no vote yet.' },
    isolated: { label: 'Isolated', tone: 'critical', description: 'Runs, but reaches no quorum.' },
    fenced: { label: 'Fenced', tone: 'critical', description: 'Runs, but takes no part.' },
    unreachable: { label: 'Unreachable', tone: 'critical', description: 'Does not answer the other servers.' },
  };

/** While a new triad waits for its servers, neither a waiting nor a missing one is an alarm. */
function lookOf(state: Server['state']): (typeof states)[Server['state']] {
  const status = connection.status.value;
  if (status === undefined || describeForming(status) === undefined) return states[state];
  return state === 'unreachable'
    ? { label: 'Expected', description: 'Has not answered yet.' }
    : { ...states[state], tone: 'info' };
}

/** A server with its name, rank and state. */
export function ServerCard({ server: { name, rank, state, drained }, children }: Parent & { readonly server: Server }) {
  const isKnown = connection.outage.value === undefined;
  const { tone, label } = lookOf(state);
  const drainTone = mayBeWitness(rank, connection.status.value?.servers ?? []) ? undefined : 'warning';
  const badges = (
    <div class="row">
      {drained && <Badge tone={drainTone}>Drained</Badge>}
      {isKnown ? <Badge tone={tone}>{label}</Badge> : <Badge>Unknown</Badge>}
    </div>
  );
  return (
    <Card
      title={plain(name)}
      note={<small>Rank {rank}</small>}
      aside={badges}
      isMarked={isKnown && state === 'in-control'}
    >
      {children}
    </Card>
  );
}

/** A server's machine, with the port if another server has the same host. */
export function ServerHost({ server, servers }: { readonly server: Server; readonly servers: readonly Server[] }) {
  const endpointOf = ({ addresses: [first = ''] }: Server): string => withoutScheme(first);
  const hostOf = (one: Server): string => endpointOf(one).replace(/:\d+$/, '');
  const isShared = servers.some((other) => other !== server && hostOf(other) === hostOf(server));
  return <p class="host">{plain(isShared ? endpointOf(server) : hostOf(server))}</p>;
}

/** A server's role. For the leader: since when, and why. */
export function RoleDescription({
  server,
  status: { control, inControl },
}: {
  readonly server: Server;
  readonly status: StatusEvent;
}) {
  if (connection.outage.value !== undefined)
    return <p class="muted">Last known: {states[server.state].label.toLowerCase()}.</p>;
  if (server.rank === inControl && control !== undefined)
    return (
      <p title={plain(`It took control because ${controlReasonText(control)}.`)}>
        Serving seats since <Moment at={control.since} length="local" />
      </p>
    );
  const isPassive = server.drained && server.state === 'standby';
  return <p class="muted">{isPassive ? 'Votes, but does not take control.' : lookOf(server.state).description}</p>;
}
