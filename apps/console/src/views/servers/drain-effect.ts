import type { StatusEvent } from '@lic/http-api/internal';

type Server = Pick<StatusEvent['servers'][number], 'name' | 'state' | 'drained'>;

/** What draining a server does. */
export function drainText({ name, state }: Server, servers: readonly Server[]): string {
  const lasting = `${name} will still vote. Until it is undrained, it leads only while no other server can take over.`;
  if (state !== 'in-control') return lasting;
  return servers.some((other) => other.state === 'standby' && !other.drained)
    ? `A standby will take over as soon as it is healthy and up to date, and clients will keep their seats. ${lasting}`
    : `${name} will remain the leader for now, because every other server is drained or out of service. ${lasting}`;
}
