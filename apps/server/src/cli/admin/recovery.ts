import { type AdminRequest, type StatusReport, soleSurvivor } from '@lic/protocol';
import { print, printError, style } from '../../output/print.ts';
import { askStatus, bestReport, describeFailure, type StatusAnswer } from '../../remote/requests.ts';
import { type KnownServer, resolveAccess, resolveServers } from '../../remote/server-list.ts';
import { usageError } from '../../system/usage-error.ts';
import { type AdminOptions, admin, administer } from './admin.ts';
import { type RepairOptions, rejoin } from './rejoin.ts';

/** Options of `lic recover`. */
export interface RecoverOptions extends AdminOptions {
  readonly yes?: boolean;
  readonly rolledBack?: boolean;
  /** The boot id of the process to keep, or `true` for the process that receives the request. */
  readonly keep?: true | string;
}

/** `lic repair [SERVER]`: the default is the server that reports a problem, if there is one. */
export async function repair(server: string | undefined, options: RepairOptions): Promise<number> {
  if (options.join !== undefined) return rejoin(server, options.join, options);
  if (options.yes === true) throw usageError('--yes goes only with --join.');
  const target = server ?? (await troubledServer(options));
  return send({ verb: 'repair' }, target, options);
}

/** `lic form`. */
export function form(options: AdminOptions): Promise<number> {
  return send({ verb: 'form' }, undefined, options);
}

/** `lic recover [SERVER]`: without `--yes` it only prints the consequences. */
export async function recover(server: string | undefined, options: RecoverOptions): Promise<number> {
  const { keep, yes } = options;
  if (options.rolledBack === true) {
    if ((server ?? keep) !== undefined)
      throw usageError('--rolled-back is for all servers: omit the server name and --keep.');
    if (yes === true) return admin({ verb: 'rollbackAccept' }, options);
    return notConfirmed(
      'The servers would continue from their older data:',
      { consequences: rollbackConsequences },
      options,
    );
  }
  if (keep !== undefined)
    return send({ verb: 'recover', keep }, server ?? (await duplicatedServer(keep, options)), options);
  const target = server ?? (await serverToRecover(options));
  if (yes === true) return send({ verb: 'recover' }, target, options);
  return notConfirmed(`${target} would continue alone:`, { server: target, consequences }, options);
}

function notConfirmed(
  heading: string,
  facts: { readonly server?: string; readonly consequences: readonly string[] },
  { json }: AdminOptions,
): number {
  if (json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', ...facts }));
  printError(style('bold', heading, process.stderr));
  for (const consequence of facts.consequences) printError(`  - ${consequence}`);
  printError('To do this, repeat the command with --yes.');
  return 2;
}

const consequences = [
  'Data that only the other servers have is lost: seats granted by them may be in use, and their sessions end (reason recovered).',
  'Nothing is granted until the longest hold time has passed, so that no seat is granted twice.',
  'If the data directory is damaged, the log after the damage is lost.',
  'Running servers with an older copy or another history keep a copy of their log, and are resynced. Any other server must return with an empty data directory.',
  'With a shared log, as in etcd: entries lost there are lost as above, and the other servers return after `lic repair`.',
] as const;

const rollbackConsequences = [
  'Nothing is granted until the longest hold time has passed, so that no seat is granted twice. Grants that the servers know about are kept.',
  'Seats borrowed since the copy count again once their users run `lic borrow FEATURE --present`.',
  'License, policy, administrators, named users and metered units revert to their state in the copy. Repeat any later changes.',
  'The usage record gets a record of the kind "recovered", and the notice ROLLED_BACK ends.',
] as const;

/** Tries the named server first, since the other servers may be unable to reach it. */
async function send(
  request: Extract<AdminRequest, { verb: 'repair' | 'form' | 'recover' }>,
  server: string | undefined,
  options: AdminOptions,
): Promise<number> {
  const servers = await resolveServers(options);
  const isTarget = ({ name, rank }: KnownServer): boolean => server === name || server === String(rank);
  const ordered = [...servers].sort((a, b) => Number(isTarget(b)) - Number(isTarget(a)));
  const complete = request.verb === 'form' || server === undefined ? request : { ...request, server };
  return administer(ordered, complete, options);
}

async function troubledServer(options: AdminOptions): Promise<string | undefined> {
  const troubled = serverStates(await askServers(options)).filter(({ trouble }) => trouble !== undefined);
  if (troubled.length > 1) throw usageError(`Which server? ${listed(troubled)}.`);
  return troubled[0]?.name;
}

/** The server with two processes. Without a name, the request would be about whichever server receives it. */
async function duplicatedServer(keep: true | string, options: AdminOptions): Promise<string | undefined> {
  const [first, ...more] = serverStates(await askServers(options)).filter(({ trouble }) =>
    trouble?.includes('IDENTITY_IN_USE'),
  );
  // A boot id of another server would make the peers refuse the process that receives the request.
  if (more.length > 0 || (first === undefined && keep !== true))
    throw usageError('Name the server whose process is to be kept.');
  return first?.name;
}

/** The only reachable server, not counting empty ones. If several may have data, the user must name one. */
async function serverToRecover(options: AdminOptions): Promise<string> {
  const answers = await askServers(options);
  const reachable = serverStates(answers).filter(({ state }) => state !== 'unreachable');
  const [first, ...more] = reachable;
  if (first === undefined) {
    const reasons = answers.flatMap((answer) => ('error' in answer ? [describeFailure(answer.error)] : []));
    throw usageError(
      ['No server could be reached. The server that you want to recover must run and answer.', ...reasons].join('\n'),
    );
  }
  const only = more.length === 0 ? first : soleSurvivor(reachable);
  if (only === undefined) throw usageError(`Name the server to recover: ${listed(reachable)}.`);
  return only.name;
}

/** Each server as it describes itself. Without a quorum, one server's report lacks the servers that it can't reach. */
function serverStates(answers: readonly StatusAnswer[]): StatusReport['servers'] {
  const reports = answers.flatMap((answer) => ('report' in answer ? [answer.report] : []));
  const best = bestReport(answers)?.servers ?? [];
  return best.map(
    (server) =>
      reports
        .flatMap(({ servers }) => servers)
        .find(({ name, state }) => name === server.name && state !== 'unreachable') ?? server,
  );
}

async function askServers(options: AdminOptions): Promise<readonly StatusAnswer[]> {
  return askStatus(await resolveServers(options), await resolveAccess(options));
}

function listed(servers: StatusReport['servers']): string {
  return servers
    .map(({ name, state, trouble }) => `${name} (${trouble === undefined ? state : `${state}: ${trouble}`})`)
    .join(', ');
}
