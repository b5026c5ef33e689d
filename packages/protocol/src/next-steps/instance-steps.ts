// The steps that bring all servers into one instance (guarantee M9 One instance grants).
import { belongsTo, linkStep, lostDataSteps, reachSteps, silentServers } from './server-steps.ts';
import { type InstanceSituation, namesOf, type TriadSituation } from './situation.ts';
import type { Step } from './step.ts';

/**
 * One alternative for each instance that can be joined. The result does not depend on which instance is the own one, so
 * all servers give the same advice.
 */
export function separateInstanceSteps(situation: TriadSituation): readonly Step[] {
  const instances = newestFirst(situation);
  const [newest = situation.own] = instances;
  // Every choice without the newest instance would discard its data.
  if (newest.running.length === 0) return newerInstanceSteps(situation, newest);
  const joinable = instances.filter(({ serving }) => serving.length > 0);
  if (joinable.length === 0) return leaderlessSteps(situation, newest);
  return joinable.flatMap((kept) => {
    const steps = [...reachSteps(situation, kept), ...joiningSteps(situation, kept)];
    return joinable.length === 1 ? steps : steps.map((step) => ({ ...step, keeps: kept.running }));
  });
}

/** Moves the servers outside of an instance into it, one at a time, and then waits until it grants again. */
export function joiningSteps(situation: TriadSituation, kept: InstanceSituation): readonly Step[] {
  const other = kept.serving[0] ?? kept.running[0];
  if (other === undefined) return [];
  const outsiders = situation.servers.filter(({ name }) => !belongsTo(situation, kept, name));
  const silent = silentServers(situation).filter((server) => outsiders.includes(server));
  const running = outsiders.filter((server) => !silent.includes(server));
  const rejoin = { action: 'rejoin', other, recoveredAtMs: ownRecoveryOf(situation, kept) } as const;

  const steps: Step[] = running.map(({ name }) => ({ ...rejoin, server: name, why: 'otherInstance' }));
  for (const [at, server] of silent.entries()) {
    const after = namesOf([...running, ...silent.slice(0, at)]);
    const keepStopped = namesOf(silent.slice(at + 1));
    const start: Step = { action: 'start', server: server.name, why: 'notJoined', after, keepStopped };
    steps.push(linkStep(situation, server) ?? start, { ...rejoin, server: server.name, why: 'notJoined' });
  }
  if (kept.yielding !== undefined) steps.push({ action: 'wait', server: other, why: 'yielding', ...kept.yielding });
  return steps;
}

/** Instances with equally old recoveries are ordered by whether they run, and then by rank. */
function newestFirst({ servers, own, others }: TriadSituation): readonly InstanceSituation[] {
  const rankOf = ({ running }: InstanceSituation): number => {
    const at = servers.findIndex(({ name }) => running.includes(name));
    return at < 0 ? servers.length : at;
  };
  return [own, ...others].sort((a, b) => (b.recoveredAtMs ?? 0) - (a.recoveredAtMs ?? 0) || rankOf(a) - rankOf(b));
}

/** The time of an instance's recovery, unless another instance has the same one from before they parted. */
function ownRecoveryOf({ own, others }: TriadSituation, instance: InstanceSituation): number | null {
  const { recoveredAtMs } = instance;
  const isShared = [own, ...others].some((one) => one !== instance && one.recoveredAtMs === recoveredAtMs);
  return isShared ? null : recoveredAtMs;
}

function newerInstanceSteps(situation: TriadSituation, newest: InstanceSituation): readonly Step[] {
  const silent = silentServers(situation);
  const members = silent.filter(({ name }) => belongsTo(situation, newest, name));
  const keepStopped = namesOf(silent.filter((server) => !members.includes(server)));
  return members.map(
    (server) =>
      linkStep(situation, server) ?? { action: 'start', server: server.name, why: 'newerInstance', keepStopped },
  );
}

/** No instance can be joined, so the newest one has to get a leader first. */
function leaderlessSteps(situation: TriadSituation, newest: InstanceSituation): readonly Step[] {
  const isOwn = newest === situation.own;
  const steps = [...reachSteps(situation, newest), ...(isOwn ? lostDataSteps(situation) : [])];
  const [server = situation.self] = newest.running;
  if (steps.length > 0) return steps;
  const isAlone = isOwn && newest.running.length === 1;
  return [isAlone ? { action: 'recover', server, why: 'noLeader' } : { action: 'wait', server, why: 'noLeader' }];
}
