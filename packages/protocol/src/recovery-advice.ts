// Which of `lic repair` and `lic recover` can help depends on the states of all servers.

import { commandWord } from './command-word.ts';
import { troubleCodeOf, troubleText } from './trouble.ts';
import type { Notice, StatusReport } from './values.ts';

type Server = StatusReport['servers'][number];

const isInSync = ({ state }: Server): boolean => state === 'in-control' || state === 'standby';
const isWithoutQuorum = ({ state }: Server): boolean => state === 'isolated' || state === 'candidate';
const isEmpty = ({ state, trouble, lastApplied }: Server): boolean =>
  state === 'learner' && trouble === undefined && lastApplied === 0;

/** The only one of these servers that has data, if it has no quorum and all others run with empty data directories. */
export function soleSurvivor(servers: readonly Server[]): Server | undefined {
  const [survivor, ...more] = servers.filter((server) => !isEmpty(server));
  return survivor !== undefined && more.length === 0 && isWithoutQuorum(survivor) ? survivor : undefined;
}

/** The advice of `NO_QUORUM` if all servers run, and only a recovery brings the quorum back. */
export function lostQuorumAdvice(servers: readonly Server[]): Partial<Pick<Notice, 'advice'>> {
  const name = servers.length > 1 ? soleSurvivor(servers)?.name : undefined;
  if (name === undefined) return {};
  return {
    advice: `Only ${name} has data. Restore the data directories of the other servers. If those directories are lost, run ${command('recover', name)}.`,
  };
}

/** The text and advice for a server's trouble, if a command can end it. */
export function repairAdvice(server: Server, servers: readonly Server[]): Partial<Pick<Notice, 'text' | 'advice'>> {
  const { name } = server;
  const code = troubleCodeOf(server);
  if (code === 'DISK_FAILED')
    return { advice: `Once the disk works again, run ${command('repair', name)} to reopen the log without a restart.` };
  if (code !== 'LOG_DAMAGED' && code !== 'LOG_OUTDATED') return {};
  const others = servers.filter((other) => other !== server);
  return { text: troubleText(server) ?? '', ...resyncAdvice(server, others) };
}

/** The advice for a server that needs a resync. `lic repair` is refused unless both other servers are in sync. */
function resyncAdvice(server: Server, others: readonly Server[]): Partial<Pick<Notice, 'advice'>> {
  const { name } = server;
  if (others.length === 0)
    return { advice: `Run ${command('recover', name)}, which keeps the intact part of the log.` };
  const repair = `${command('repair', name)}, which resyncs it from the other servers.`;
  if (others.every(isInSync)) return { advice: `Run ${repair}` };
  if (others.every(({ state }) => state !== 'learner'))
    return { advice: `When ${others.map((other) => other.name).join(' and ')} are up and in sync, run ${repair}` };
  const intact = others.find(isWithoutQuorum)?.name;
  if (intact === undefined) return {};
  // The recovery resyncs an older copy, but not a damaged log.
  const next = troubleCodeOf(server) === 'LOG_DAMAGED' ? `, and then ${rejoinCommand(name, intact)} on ${name}` : '';
  return {
    advice: `Only ${intact} has the complete log, so no quorum can form. Run ${command('recover', intact)}${next}.`,
  };
}

function command(verb: 'repair' | 'recover', server: string): string {
  return `\`lic ${verb} ${commandWord(server)}\``;
}

function rejoinCommand(server: string, kept: string): string {
  return `\`lic repair ${commandWord(server)} --join ${commandWord(kept)}\``;
}
