// The steps for the servers within one instance.
import {
  type InstanceSituation,
  isServing,
  isWithoutQuorum,
  namesOf,
  onlyServerWithData,
  type ServerSituation,
  type TriadSituation,
} from './situation.ts';
import type { RecoveryReason, Step } from './step.ts';

/** The servers that run in no known instance. */
export function silentServers({ servers, own, others }: TriadSituation): readonly ServerSituation[] {
  return servers.filter(({ name }) => ![own, ...others].some(({ running }) => running.includes(name)));
}

/** Whether a server belongs to this instance. An instance does not learn that a member has left for another one. */
export function belongsTo({ own, others }: TriadSituation, instance: InstanceSituation, name: string): boolean {
  const seenIn = [own, ...others].find(({ seen }) => seen.includes(name));
  return seenIn === undefined ? instance.members.includes(name) : seenIn === instance;
}

/** Brings back the silent servers of an instance. */
export function reachSteps(situation: TriadSituation, instance: InstanceSituation): readonly Step[] {
  return silentServers(situation)
    .filter(({ name }) => belongsTo(situation, instance, name))
    .map((server) => linkStep(situation, server) ?? { action: 'start', server: server.name, why: 'unreachable' });
}

/** The step for a silent server that starting it would not bring back. */
export function linkStep({ self }: TriadSituation, { name, heardBy, hasLinkFault }: ServerSituation): Step | undefined {
  if (hasLinkFault === true) return { action: 'reconnect', server: name, other: self, why: 'linkFault' };
  if (heardBy === undefined) return undefined;
  return { action: 'reconnect', server: name, other: self, why: 'linkFailed', heardBy };
}

/** Reopens the logs on failed disks. */
export function diskSteps({ servers }: TriadSituation): readonly Step[] {
  return servers
    .filter(({ trouble }) => trouble === 'DISK_FAILED')
    .map(({ name }) => ({ action: 'repair', server: name, why: 'diskFailed' }));
}

/** Waits for the servers that a leader is resyncing. */
export function catchUpSteps({ servers, own }: TriadSituation): readonly Step[] {
  if (own.serving.length === 0) return [];
  return servers
    .filter(({ name, state, trouble }) => state === 'learner' && trouble === undefined && own.running.includes(name))
    .map(({ name }) => ({ action: 'wait', server: name, why: 'catchingUp' }));
}

/** The steps for the servers of the own instance whose logs are empty, damaged or older copies. */
export function lostDataSteps(situation: TriadSituation): readonly Step[] {
  const { servers, own } = situation;
  const members = servers.filter(({ name }) => belongsTo(situation, own, name));
  const survivor = members.length > 1 ? onlyServerWithData(members) : undefined;
  if (survivor !== undefined) return [{ action: 'recover', server: survivor.name, why: 'onlyData' }];

  const stale = members.filter(({ trouble }) => trouble === 'LOG_DAMAGED' || trouble === 'LOG_OUTDATED');
  const [first] = stale;
  if (first === undefined) return [];
  if (members.length === 1) return [{ action: 'recover', server: first.name, why: 'onlyServer' }];
  const intact = members.filter((server) => !stale.includes(server) && server.state !== 'learner');
  // `lic repair` is refused unless both other servers are in sync.
  if (intact.length > 1) return stale.map((server) => resyncStep(server, servers));
  const complete = intact.find(isWithoutQuorum);
  return complete === undefined ? [] : recoverySteps(complete.name, 'onlyCompleteLog', stale);
}

function resyncStep(server: ServerSituation, servers: readonly ServerSituation[]): Step {
  const others = servers.filter((other) => other !== server);
  const after = others.every(isServing) ? [] : namesOf(others);
  return { action: 'repair', server: server.name, why: 'needsResync', after, fallback: fallbackOf(server, others) };
}

/** The server with the best data if the unreachable ones never return. */
function fallbackOf(stale: ServerSituation, others: readonly ServerSituation[]): string | undefined {
  const reachable = others.filter(({ state }) => state !== 'unreachable');
  if (reachable.length === 0) return stale.name;
  return reachable.length < others.length ? reachable.find(isWithoutQuorum)?.name : undefined;
}

/** Recovers the server that has the complete log. That resyncs an older copy on another server, but not a damaged log. */
export function recoverySteps(
  complete: string,
  why: RecoveryReason,
  servers: readonly ServerSituation[],
): readonly Step[] {
  const rejoins = servers
    .filter(({ trouble }) => trouble === 'LOG_DAMAGED')
    .map(
      ({ name }): Step => ({ action: 'rejoin', server: name, other: complete, why: 'logDamaged', recoveredAtMs: null }),
    );
  return [{ action: 'recover', server: complete, why }, ...rejoins];
}
