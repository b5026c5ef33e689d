import type { StatusEvent } from '@lic/http-api/internal';
import { controlReasonText } from '@lic/protocol/internal';
import { describeForming } from '@lic/protocol/internal/api';
import { withoutScheme } from '@lic/runtime/internal/addresses';
import { plain } from '@lic/runtime/internal/text';
import { connection } from '../../page/connection.ts';
import { Badge, Card, type Parent, type Tone } from '../../parts/blocks.tsx';
import { Moment } from '../../parts/texts.tsx';
import { LastContact } from './outage.tsx';
import { mayBeWitness } from './witness.ts';

export type Server = StatusEvent['servers'][number];

const states: Record<Server['state'], { readonly label: string; readonly tone?: Tone; readonly description: string }> =
  {
    'in-control': { label: 'In control', tone: 'info', description: 'The leader. Handles all checkouts.' },
    standby: { label: 'Standby', description: 'Replicating and ready to take over.' },
    candidate: { label: 'Candidate', tone: 'warning', description: 'Requesting votes to become the leader.' },
    forming: { label: 'Forming', tone: 'warning', description: 'Waiting for the other servers to form the triad.' },
    learner: { label: 'Joining', tone: 'warning', description: 'Catching up on the log. Not yet a voting member.' },
    isolated: { label: 'Isolated', tone: 'critical', description: 'Running, but cannot reach a quorum.' },
    fenced: { label: 'Fenced', tone: 'critical', description: 'Running, but not participating in the triad.' },
    unreachable: { label: 'Unreachable', tone: 'critical', description: 'Not responding to the other servers.' },
  };

/** While a new triad waits for its servers, neither a waiting nor a missing one is an alarm. */
function lookOf(state: Server['state']): (typeof states)[Server['state']] {
  const status = connection.status.value;
  if (status === undefined || describeForming(status) === undefined) return states[state];
  return state === 'unreachable'
    ? { label: 'Expected', description: 'Has not responded yet.' }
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
    return <p class="muted">Last known state: {states[server.state].label.toLowerCase()}.</p>;
  if (server.rank === inControl && control !== undefined)
    return (
      <p title={plain(`Took control because ${controlReasonText(control)}.`)}>
        Serving seats since <Moment at={control.since} length="local" />
      </p>
    );
  if (server.lastContact !== undefined)
    return (
      <p class="muted">
        Last contact: <LastContact server={server} />
      </p>
    );
  const isPassive = server.drained && server.state === 'standby';
  return (
    <p class="muted">
      {isPassive ? 'Votes in elections, but leads only if no other server can.' : lookOf(server.state).description}
    </p>
  );
}
