// The steps that bring all servers into one instance (guarantee M9 One instance grants).
import { belongsTo, linkStep, lostDataSteps, reachSteps, silentServers } from './server-steps.ts';
import { type InstanceSituation, namesOf, type ServerSituation, type TriadSituation } from './situation.ts';
import type { Step } from './step.ts';

type OrderedStart = Extract<Step, { readonly keepStopped: readonly string[] }>;

/**
 * One alternative for each instance that can be kept. The result does not depend on which instance is the own one, so
 * all servers give the same advice.
 */
export function separateInstanceSteps(situation: TriadSituation): readonly Step[] {
  const instances = newestFirst(situation);
  const [newest = situation.own] = instances;
  // Every choice without the newest instance would discard its data.
  if (newest.running.length === 0) return newerInstanceSteps(situation, newest);
  const choices = instances.filter((one) => hasLeader(one) || mayHaveNewestData(situation, one));
  return choices.flatMap((kept) => {
    const steps = hasLeader(kept)
      ? [...reachSteps(situation, kept), ...joiningSteps(situation, kept)]
      : leaderlessSteps(situation, kept);
    return choices.length === 1 ? steps : steps.map((step) => ({ ...step, keeps: kept.running }));
  });
}

function hasLeader({ serving }: InstanceSituation): boolean {
  return serving.length > 0;
}

/** Such an instance remains a choice without a leader. */
function mayHaveNewestData(situation: TriadSituation, instance: InstanceSituation): boolean {
  if (instance.running.length === 0) return false;
  const rivals = [situation.own, ...situation.others].filter((one) => one !== instance);
  // Only a leader tells of a recovery. But a server that the others still count as theirs has begun anew without them.
  if (rivals.every(({ members }) => instance.seen.some((name) => members.includes(name)))) return true;
  if (!rivals.some(hasLeader)) return rivals.every((one) => byAge(instance, one) <= 0);
  // Once a member has left it, the administrator has chosen another.
  const isWhole = instance.members.every((name) => belongsTo(situation, instance, name));
  return isWhole && rivals.every((one) => recoveryOrderOf(one) < recoveryOrderOf(instance));
}

function recoveryOrderOf({ recoveredAtMs }: InstanceSituation): number {
  return recoveredAtMs ?? 0;
}

/** Moves the servers outside of an instance into it, one at a time, and then lets it grant again. */
export function joiningSteps(situation: TriadSituation, kept: InstanceSituation): readonly Step[] {
  const other = kept.serving[0] ?? kept.running[0];
  if (other === undefined) return [];
  const { self } = situation;
  const outsiders = situation.servers.filter(({ name }) => !belongsTo(situation, kept, name));
  const silent = silentServers(situation).filter((server) => outsiders.includes(server));
  const running = outsiders.filter((server) => !silent.includes(server));
  const rejoin = { action: 'rejoin', other, recoveredAtMs: ownRecoveryOf(situation, kept) } as const;

  const steps: Step[] = running.flatMap(({ name }): Step[] => {
    const reached = kept.serving.find((member) => !isCut(situation, name, member));
    const step: Step = { ...rejoin, server: name, other: reached ?? other, why: 'otherInstance' };
    // This server has just met both, so only a link between the two others can be known to have failed.
    const needsLink = reached === undefined && isCut(situation, name, other) && ![name, other].includes(self);
    return needsLink
      ? [{ action: 'reconnect', server: other, other: name, why: 'linkFailed', heardBy: self }, step]
      : [step];
  });
  for (const [at, server] of silent.entries()) {
    const after = namesOf([...running, ...silent.slice(0, at)]);
    const keepStopped = namesOf(silent.slice(at + 1));
    const start: OrderedStart = { action: 'start', server: server.name, why: 'notJoined', after, keepStopped };
    steps.push(...startSteps(situation, server, start), { ...rejoin, server: server.name, why: 'notJoined' });
  }
  if (kept.yielding !== undefined)
    steps.push({ action: 'confirmGone', server: other, why: 'yielding', ...kept.yielding });
  return steps;
}

/**
 * A server with a link fault may be stopped too, for example if its hostname resolves only while it runs. So it keeps
 * its start step if the order of the starts matters.
 */
function startSteps(situation: TriadSituation, server: ServerSituation, start: OrderedStart): readonly Step[] {
  const link = linkStep(situation, server);
  if (link === undefined) return [start];
  const isOrdered = start.keepStopped.length > 0 || (start.why === 'notJoined' && start.after.length > 0);
  return link.why === 'linkFault' && isOrdered ? [link, start] : [link];
}

function isCut({ servers }: TriadSituation, one: string, other: string): boolean {
  const reports = (from: string, to: string): boolean =>
    servers.some(({ name, cutFrom }) => name === from && cutFrom?.includes(to) === true);
  return reports(one, other) || reports(other, one);
}

/** The newer instance comes first. Of two with equally old recoveries, that with more running servers does. */
function byAge(a: InstanceSituation, b: InstanceSituation): number {
  return recoveryOrderOf(b) - recoveryOrderOf(a) || b.running.length - a.running.length;
}

function newestFirst({ servers, own, others }: TriadSituation): readonly InstanceSituation[] {
  const rankOf = ({ running }: InstanceSituation): number => servers.findIndex(({ name }) => running.includes(name));
  return [own, ...others].sort((a, b) => byAge(a, b) || rankOf(a) - rankOf(b));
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
  const yielding = newestFirst(situation).find((one) => one.yielding !== undefined && hasLeader(one))?.serving[0];
  return members.flatMap((server) =>
    startSteps(situation, server, {
      action: 'start',
      server: server.name,
      why: 'newerInstance',
      keepStopped,
      yielding,
    }),
  );
}

/** An instance has to get a leader before it can be joined. */
function leaderlessSteps(situation: TriadSituation, kept: InstanceSituation): readonly Step[] {
  const isOwn = kept === situation.own;
  const steps = [...reachSteps(situation, kept), ...(isOwn ? lostDataSteps(situation) : [])];
  const [server = situation.self] = kept.running;
  if (steps.length > 0) return steps;
  const isAlone = isOwn && kept.running.length === 1;
  return [isAlone ? { action: 'recover', server, why: 'noLeader' } : { action: 'wait', server, why: 'noLeader' }];
}
