import type { AdminResult } from '@lic/client';
import { plain, print, printError, style } from '@lic/common/src/output/print.ts';
import {
  type AdminOptions,
  type Ask,
  admin,
  administer,
  administering,
  printAnswer,
} from '@lic/common/src/remote/admin.ts';
import { askStatus, bestReport, describeFailure, type StatusAnswer } from '@lic/common/src/remote/requests.ts';
import { type KnownServer, resolveAccess, resolveServers } from '@lic/common/src/remote/server-list.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { type AdminRequest, type StatusReport, troubleCodeOf } from '@lic/protocol';
import { soleSurvivor } from '@lic/protocol/internal';
import { verbResults } from '@lic/protocol/internal/api';
import { checkStopped } from './check-stopped.ts';
import { printNextSteps } from './next-steps.ts';
import {
  previewOtherGone,
  previewRecovery,
  previewRollback,
  type RecoveryPreview,
  silentServersOf,
} from './recovery-preview.ts';
import { type RecoverySurvey, surveyServer } from './recovery-survey.ts';
import { type RepairOptions, rejoin } from './rejoin.ts';
import { newInstanceAdvice, printWarning, type SilentServers } from './stay-stopped.ts';

/** Options of `lic recover`. */
export interface RecoverOptions extends AdminOptions {
  readonly yes?: boolean;
  readonly rolledBack?: boolean;
  readonly otherGone?: boolean;
  /** The boot id of the process to keep, or `true` for the process that receives the request. */
  readonly keep?: true | string;
}

/** `lic repair [SERVER]`: the default is the server that reports a problem, if there is one. */
export async function repair(server: string | undefined, options: RepairOptions): Promise<number> {
  if (options.join !== undefined) return rejoin(server, options.join, options);
  if (options.yes === true) throw usageError('--yes requires --join.');
  const target = server ?? (await troubledServer(options));
  return send({ verb: 'repair' }, target, options);
}

/** `lic form`. */
export function form(options: AdminOptions): Promise<number> {
  return administering(options, async (ask) => {
    await checkFormable(await askServers(options));
    const answer = await ask({ verb: 'form' });
    const { absent } = verbResults.form.parse(answer.result);
    const founder = serverStates(await askServers(options)).find(({ name }) => !absent.includes(name));
    return printWithWarning(answer, { silent: absent, founder: founder?.name ?? 'SERVER' }, options);
  });
}

/** Checks the servers that a forming server can't reach. If none is forming, the request itself is refused. */
async function checkFormable(answers: readonly StatusAnswer[]): Promise<void> {
  for (const answer of answers) {
    if (!('report' in answer)) continue;
    const { servers } = answer.report;
    const founder = servers.find(({ name, state }) => name === answer.from?.name && state === 'forming')?.name;
    const silent = servers.filter(({ state }) => state === 'unreachable').map(({ name }) => name);
    if (founder !== undefined) return checkStopped('FORM_NOT_POSSIBLE', { founder, silent }, answers);
  }
}

/** `lic recover [SERVER]`: without `--yes` it only prints the consequences. */
export async function recover(server: string | undefined, options: RecoverOptions): Promise<number> {
  const { keep, yes } = options;
  if (options.otherGone === true) {
    if ((server ?? keep ?? options.rolledBack) !== undefined)
      throw usageError('--other-gone applies to all servers: omit the server name, --keep and --rolled-back.');
    return confirmOtherGone(options);
  }
  if (options.rolledBack === true) {
    if ((server ?? keep) !== undefined)
      throw usageError('--rolled-back applies to all servers: omit the server name and --keep.');
    if (yes === true) return admin({ verb: 'rollbackAccept' }, options);
    return notConfirmed(previewRollback(await surveyLeader(await askServersIfKnown(options), options)), options);
  }
  if (keep !== undefined)
    return send({ verb: 'recover', keep }, server ?? (await duplicatedServer(keep, options)), options);
  const answers = await (server === undefined ? askServers(options) : askServersIfKnown(options));
  const target = server ?? serverToRecover(answers);
  const survey = await surveyServer(target, answers, options);
  if (yes !== true) return notConfirmed({ server: target, ...previewRecovery(survey) }, options);
  const run = async (ask: Ask): Promise<number> => {
    await checkStopped('RECOVER_NOT_POSSIBLE', silentServersOf(survey), answers);
    return printWithWarning(await ask({ verb: 'recover', server: target }), silentServersOf(survey), options);
  };
  return administering(options, run, await targetFirst(target, options));
}

/** The configured servers may belong to both instances, so the request goes to those that say that they yield. */
async function confirmOtherGone(options: RecoverOptions): Promise<number> {
  const answers = await (options.yes === true ? askServers(options) : askServersIfKnown(options));
  const yielding = answers.filter((answer) => 'report' in answer && answer.report.yieldsTo !== undefined);
  const asked = yielding.length > 0 ? yielding : answers;
  if (options.yes === true) {
    const servers = asked.map(({ server }) => server);
    return administer(servers, { verb: 'otherGone' }, options);
  }
  const isGranting = answers.some((answer) => !asked.includes(answer) && 'report' in answer && answer.report.quorum);
  const facts = { leader: await surveyLeader(asked, options), report: bestReport(asked), isGranting };
  return notConfirmed(previewOtherGone(facts), options);
}

/** Undefined if no leader is found. */
async function surveyLeader(
  answers: readonly StatusAnswer[],
  options: AdminOptions,
): Promise<RecoverySurvey | undefined> {
  const leader = bestReport(answers)?.servers.find(({ state }) => state === 'in-control');
  return leader && surveyServer(leader.name, answers, options);
}

function notConfirmed(
  { heading, details, ...facts }: RecoveryPreview & { readonly server?: string },
  { json }: AdminOptions,
): number {
  if (json === true) print(JSON.stringify({ ok: false, code: 'NOT_CONFIRMED', ...facts }));
  printError(style('bold', plain(heading), process.stderr));
  for (const consequence of facts.consequences) printError(`  - ${plain(consequence)}`);
  if (details.length > 0) printError('');
  for (const line of details) printError(plain(line));
  printWarning(facts.warning);
  printError('\nNothing has changed. To proceed, rerun the command with --yes.');
  return 2;
}

function printWithWarning({ message, result }: AdminResult, servers: SilentServers, options: AdminOptions): number {
  const advice = newInstanceAdvice(servers);
  printAnswer({ message, result: { ...result, ...advice } }, options, () => {
    for (const line of verbResults.recover.shape.lines.parse(result['lines']) ?? []) print(plain(line));
    printWarning(advice.warning);
  });
  return 0;
}

async function send(
  request: Extract<AdminRequest, { verb: 'repair' | 'recover' }>,
  server: string | undefined,
  options: AdminOptions,
): Promise<number> {
  return administer(
    await targetFirst(server, options),
    server === undefined ? request : { ...request, server },
    options,
    printNextSteps,
  );
}

/** The named server is tried first, since the other servers may be unable to reach it. */
async function targetFirst(server: string | undefined, options: AdminOptions): Promise<readonly KnownServer[]> {
  const isTarget = ({ name, rank }: KnownServer): boolean => server === name || server === String(rank);
  return [...(await resolveServers(options))].sort((a, b) => Number(isTarget(b)) - Number(isTarget(a)));
}

async function troubledServer(options: AdminOptions): Promise<string | undefined> {
  const troubled = serverStates(await askServers(options)).filter(({ trouble }) => trouble !== undefined);
  if (troubled.length > 1) throw usageError(`Which server? ${listed(troubled)}.`);
  return troubled[0]?.name;
}

/** The server with two processes. Without a name, the request would be about whichever server receives it. */
async function duplicatedServer(keep: true | string, options: AdminOptions): Promise<string | undefined> {
  const [first, ...more] = serverStates(await askServers(options)).filter(
    (server) => troubleCodeOf(server) === 'IDENTITY_IN_USE',
  );
  // A boot id of another server would make the peers refuse the process that receives the request.
  if (more.length > 0 || (first === undefined && keep !== true))
    throw usageError('Specify the name of the server whose process you want to keep.');
  return first?.name;
}

/** The only reachable server, not counting empty ones. If several may have data, the user must name one. */
function serverToRecover(answers: readonly StatusAnswer[]): string {
  const reachable = serverStates(answers).filter(({ state }) => state !== 'unreachable');
  const [first, ...more] = reachable;
  if (first === undefined) {
    const reasons = answers.flatMap((answer) => ('error' in answer ? [describeFailure(answer.error)] : []));
    throw usageError(
      [
        'No server could be reached. The server that you want to recover must be running and reachable.',
        ...reasons,
      ].join('\n'),
    );
  }
  const only = more.length === 0 ? first : soleSurvivor(reachable);
  if (only === undefined) throw usageError(`Specify the server to recover: ${listed(reachable)}.`);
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

/** A preview needs no server. With `--yes`, sending the request reports what is wrong with the options. */
function askServersIfKnown(options: AdminOptions): Promise<readonly StatusAnswer[]> {
  return askServers(options).catch(() => []);
}

function listed(servers: StatusReport['servers']): string {
  return servers
    .map(({ name, state, trouble }) => `${name} (${trouble === undefined ? state : `${state}: ${trouble}`})`)
    .join(', ');
}
