import { Fault } from './faults.ts';
import type { Server, Timeline } from './host-probe.ts';

/** What a process knows when it chooses among primaries. */
export interface Experience {
  /** The server that it has connections to. */
  readonly current: Server | undefined;
  /** The timeline of the last server that it has used. */
  readonly timeline: Timeline | undefined;
}

/**
 * Decides which of the hosts that answer as a primary is the real one. There are several if an old primary has booted
 * again after a failover.
 *
 * @param primaries At least one server.
 */
export function choosePrimary(primaries: readonly Server[], experience: Experience): Server | Fault {
  const servers = distinctServers(primaries, experience.current);
  const usable = servers.filter((server) => objectionTo(server, experience) === undefined);
  if (usable.length === 0)
    return new Fault('behind', servers.map((server) => objectionTo(server, experience)).join('; '));

  // A promoted standby that lacks changes does not rule out its predecessor, until it has taken changes of its own.
  const successors = servers.filter((server) => usable.includes(server) || hasOwnChanges(server));
  const candidates = usable.filter((server) => !successors.some((other) => isNewer(other.timeline, server.timeline)));
  const [first, second] = candidates;
  if (first === undefined)
    return new Fault('severalPrimaries', `${describeRivals(servers)}, and each has changes that the other lacks`);
  if (experience.current !== undefined && candidates.includes(experience.current)) return experience.current;
  if (second === undefined) return first;
  return new Fault('severalPrimaries', `${describeRivals(candidates)}, and it is unclear which is newer`);
}

/** Whether a server is certainly the right one for now, so that a process need not wait for the other hosts. */
export function isObviousChoice(server: Server, experience: Experience): boolean {
  if (server === experience.current) return true;
  return isNewer(server.timeline, experience.timeline) && objectionTo(server, experience) === undefined;
}

/** Each server once, although several hosts may lead to it, as two poolers do. The current connections are preferred. */
export function distinctServers(primaries: readonly Server[], current: Server | undefined): Server[] {
  const byRun = new Map<string, Server>();
  for (const server of primaries) if (server === current || !byRun.has(server.run)) byRun.set(server.run, server);
  return [...byRun.values()];
}

/** A clause that names several primaries. */
export function describeRivals(servers: readonly Server[]): string {
  const names = servers.map(({ address, timeline }) =>
    timeline === undefined ? address : `${address} (timeline ${timeline.number})`,
  );
  return `${names.join(' and ')} each claim to be the primary`;
}

function objectionTo(server: Server, { current, timeline }: Experience): string | undefined {
  if (server === current || server.standing?.isRestored === true) return undefined;
  if (isNewer(timeline, server.timeline))
    return `${server.address} is an older primary than the one this process used before`;
  if (server.standing?.lacksChanges === true) return `${server.address} is missing changes that lic has already seen`;
  return undefined;
}

function hasOwnChanges({ timeline, standing }: Server): boolean {
  return timeline !== undefined && standing?.lastChangeTimeline === timeline.number;
}

function isNewer(one: Timeline | undefined, other: Timeline | undefined): boolean {
  return one !== undefined && one.cluster === other?.cluster && one.number > other.number;
}
