import { readFile } from 'node:fs/promises';
import type { ServerConfigFile } from '@lic/common/src/config/server-config.ts';
import { countText } from '@lic/common/src/output/feature-terms.ts';
import { jsonError } from '@lic/common/src/output/json-error.ts';
import { print, printError, style } from '@lic/common/src/output/print.ts';
import { askStatus, bestReport, StatusWatch } from '@lic/common/src/remote/requests.ts';
import { type KnownServer, transportsWith } from '@lic/common/src/remote/server-list.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { typedCommand } from '@lic/common/src/system/own-command.ts';
import { whenParentIsGone } from '@lic/common/src/system/parent-process.ts';
import { typed } from '@lic/common/src/system/shell-words.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import type { LicenseFeature } from '@lic/core';
import { featureNames } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { plural } from '@lic/runtime/internal/text';
import { readableLogEnd } from '@lic/server/src/daemon/logging/readable-log.ts';
import { openingDelayNote } from '@lic/server/src/site/start-command.ts';
import { type DemoDirectory, demoSizes, prepareDemoDirectory } from '../demo/demo-directory.ts';
import { LiveClients } from '../demo/live-clients.ts';
import { parseOverrides } from '../triad/overrides.ts';
import { prepareTriadDirectory, type TriadDirectory } from '../triad/triad-directory.ts';
import { exists, triadPaths } from '../triad/triad-license.ts';
import { startServer, type TriadProcess } from '../triad/triad-processes.ts';

/** Options of `lic triad`. */
export interface TriadOptions {
  readonly demo?: keyof typeof demoSizes;
  readonly terms?: string;
  readonly license?: readonly string[];
  readonly vendorKey?: string;
  readonly dir: string;
  readonly basePort: number;
  /**
   * True: only `tls` and `wss`. False: only `tcp` and `ws`. Absent: TLS, but the same ports also accept plain
   * connections.
   */
  readonly tls?: boolean;
  readonly json?: boolean;
  /** `key=value` of the servers' configuration. */
  readonly set?: readonly string[];
  readonly exitWithParent?: boolean;
}

/** How long to wait for a leader, and how often to poll for one. */
const readyMsMax = 60_000;
const pollMs = 100;

/** `lic triad`: runs the servers of a license on this machine, each as a process, until Ctrl-C. */
export async function triad(options: TriadOptions): Promise<number> {
  if (options.terms !== undefined && options.license !== undefined)
    throw usageError('Use --terms or --license, not both.');
  const overrides: Partial<ServerConfigFile> = {
    ...(options.tls === undefined ? { plain: 'accept' } : {}),
    ...parseOverrides(options.set ?? []),
  };
  const say = options.json === true ? printError : print;
  if (options.demo !== undefined) say('Generating the history of a sample site …');
  const prepared = await prepare(options, overrides);
  // Plain addresses are shown for browsers, which reject self-signed certificates, and for scripts that expect `tcp`
  // and `ws` without `--tls`.
  const shownAddress = (address: string): string =>
    options.tls !== true && overrides.plain === 'accept'
      ? address.replace(/^tls:/, 'tcp:').replace(/^wss:/, 'ws:')
      : address;
  const warn = (text: string): void =>
    say(`${style('yellow', '!', options.json === true ? process.stderr : process.stdout)} ${text}`);
  for (const remark of prepared.remarks) warn(remark);
  const processes = prepared.servers.map((server) => startServer(server, prepared.isNew));
  using interrupted = untilInterrupted({
    beforeForcedExit() {
      for (const running of processes) running.kill();
    },
  });
  const stopping = new AbortController();
  void interrupted.first.then((signal) => stopping.abort(signal));
  if (options.exitWithParent === true) whenParentIsGone(() => stopping.abort('parent'));
  for (const running of processes) void watch(running, stopping.signal, warn);

  const serving = await untilLeader(prepared, processes, stopping.signal);
  if (serving === undefined && !stopping.signal.aborted) {
    const message = await showFailure(prepared, processes);
    if (options.json === true) print(jsonError(new LicError('NO_QUORUM', message)));
    await stopAll(processes, prepared);
    return 1;
  }
  const clients =
    'running' in prepared ? new LiveClients(prepared, streamAddresses(prepared, shownAddress)) : undefined;
  if (serving !== undefined) await Promise.race([clients?.start(), aborted(stopping.signal)]);
  if (serving !== undefined && !stopping.signal.aborted) {
    clients?.keepBusy({ changesJobs: options.demo !== 'small' });
    if (options.json === true) print(readyLine(prepared, processes, shownAddress));
    else showReady(prepared, processes, { inControl: serving.inControl, shownAddress });
    if (!prepared.isNew && !serving.isOpen) warn(openingDelayNote);
  }
  const allEnded = Promise.all(processes.map(({ ended }) => ended)).then(() => 'ended' as const);
  const why = await Promise.race([aborted(stopping.signal), allEnded]);
  await clients?.close();
  if (why === 'ended') {
    say('All servers have exited. Rerun the command to restart them.');
    return 1;
  }
  say('Stopping the standbys, then the leader …');
  await stopAll(processes, prepared);
  const next = options.demo === undefined ? 'reused' : 'replaced';
  say(`Stopped. The data remains in ${typed(prepared.directory)} and will be ${next} if you rerun the command.`);
  return 0;
}

type Prepared = TriadDirectory | DemoDirectory;

async function prepare(options: TriadOptions, overrides: Partial<ServerConfigFile>): Promise<Prepared> {
  const { demo, dir: directory } = options;
  const choice = { ...options, tls: options.tls !== false, directory, overrides };
  if (demo !== undefined) return prepareDemoDirectory(choice, demoSizes[demo]);
  // Otherwise real use could end up in a directory that the next demo replaces.
  if (await exists(triadPaths(directory).demoMark))
    throw usageError(`${typed(directory)} contains demo data. Add --demo, or choose another directory.`);
  return prepareTriadDirectory({ ...choice, checksPorts: true });
}

function streamAddresses({ servers }: TriadDirectory, shownAddress: (address: string) => string): readonly string[] {
  return servers.map(({ addresses }) => shownAddress(addresses[0] ?? ''));
}

async function watch(running: TriadProcess, stopping: AbortSignal, warn: (line: string) => void): Promise<void> {
  const how = await running.ended;
  if (stopping.aborted) return;
  const { name, configPath } = running.server;
  warn(`${name} (pid ${running.pid}) ${how}. To start it again:  ${typedCommand()} serve -c ${typed(configPath)}`);
}

function knownServers({ servers }: TriadDirectory): readonly KnownServer[] {
  return servers.map(({ name, rank, addresses }) => ({ name, rank, address: addresses[0] ?? '', token: undefined }));
}

function accessTo({ vendorKey }: TriadDirectory) {
  return { vendorKey, transports: transportsWith() };
}

/** Resolves to the leader's rank once the triad serves, or to undefined if that does not happen in time. */
async function untilLeader(
  prepared: TriadDirectory,
  processes: readonly TriadProcess[],
  stopping: AbortSignal,
): Promise<{ readonly inControl: number; readonly isOpen: boolean } | undefined> {
  const deadlineMs = runtime.monotonic() + readyMsMax;
  using watch = new StatusWatch(knownServers(prepared), accessTo(prepared));
  while (runtime.monotonic() < deadlineMs && !stopping.aborted && processes.some(({ isRunning }) => isRunning)) {
    const report = bestReport(await watch.ask());
    if (report?.quorum === true && report.inControl !== null && report.licenseHash !== null)
      return { inControl: report.inControl, isOpen: report.open };
    await sleep(runtime, pollMs);
  }
  return undefined;
}

/** Stops the standbys first, so that leadership is not transferred to a server that is about to stop. */
async function stopAll(processes: readonly TriadProcess[], prepared: TriadDirectory): Promise<void> {
  const running = processes.filter(({ isRunning }) => isRunning);
  const report =
    running.length === 0 ? undefined : bestReport(await askStatus(knownServers(prepared), accessTo(prepared)));
  const isLeader = ({ server }: TriadProcess): boolean => server.rank === report?.inControl;
  await Promise.all(running.filter((one) => !isLeader(one)).map((one) => one.stop()));
  await Promise.all(running.filter(isLeader).map((one) => one.stop()));
}

function aborted(signal: AbortSignal): Promise<'stop'> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve('stop');
    signal.addEventListener('abort', () => resolve('stop'));
  });
}

function readyLine(
  prepared: Prepared,
  processes: readonly TriadProcess[],
  shownAddress: (address: string) => string,
): string {
  const servers = processes.map(({ server: { rank, name, addresses, configPath }, pid }) => ({
    rank,
    name,
    pid,
    addresses: addresses.map(shownAddress),
    config: configPath,
  }));
  const demo = 'token' in prepared ? { token: prepared.token, records: prepared.records } : {};
  return JSON.stringify({ ready: true, vendorKey: prepared.vendorKey, servers, ...demo });
}

function showReady(
  prepared: Prepared,
  processes: readonly TriadProcess[],
  { inControl, shownAddress }: { readonly inControl: number; readonly shownAddress: (address: string) => string },
): void {
  const { license } = prepared;
  print('');
  print(`${style('green', '●')} ${headline(prepared)}`);
  print('');
  const width = Math.max(...processes.map(({ server }) => server.name.length));
  for (const { server, pid } of processes) {
    const role = server.rank === inControl ? style('green', 'in control') : 'standby   ';
    print(
      `  ${server.rank}  ${server.name.padEnd(width)}  ${role}  pid ${String(pid).padEnd(7)}  ${server.addresses.join('  ')}`,
    );
  }
  const dir = typed(prepared.directory);
  print('');
  printConsoles(prepared, shownAddress);
  const pid = processes.find(({ server }) => server.rank === inControl)?.pid ?? 0;
  const commands = [
    [`${typedCommand()} status --dir ${dir}`, 'show the leader and the seats in use'],
    [
      `${typedCommand()} checkout ${[...featureNames(license.features)][0] ?? ''} --dir ${dir}`,
      'check out a seat and hold it',
    ],
    'token' in prepared
      ? [`${typedCommand()} report --dir ${dir}`, 'see which licenses to cancel or buy']
      : [`${typedCommand()} console --dir ${dir}`, 'open the console as an administrator'],
    [
      `${process.platform === 'win32' ? 'taskkill /f /pid' : 'kill -9'} ${pid}`,
      'kill the leader: another takes over, and the seat is kept',
    ],
    [`${typedCommand()} transfer --dir ${dir}`, 'or transfer leadership'],
  ] as const;
  const commandWidth = Math.max(...commands.map(([text]) => text.length));
  print('');
  print('Try, in another terminal:');
  for (const [text, why] of commands) print(`  ${style('cyan', text.padEnd(commandWidth))}  ${style('dim', why)}`);
  print('');
  print(style('dim', `Logs: ${dir}/<server>/server.log   Ctrl-C stops the servers.`));
}

/** Each server has a console, so the others still work after the leader is killed. */
function printConsoles(prepared: Prepared, shownAddress: (address: string) => string): void {
  const signIn = 'token' in prepared ? `/#token=${prepared.token}` : '';
  const urls = prepared.servers.flatMap(({ addresses }) => {
    const plain = addresses.map(shownAddress).find((address) => address.startsWith('ws:'));
    return plain === undefined ? [] : [`${plain.replace('ws', 'http')}${signIn}`];
  });
  const [first = `${typedCommand()} console --dir ${typed(prepared.directory)}`, ...others] = urls;
  print(`Console: ${style('cyan', first)}`);
  for (const url of others) print(`     or: ${style('cyan', url)}`);
  if (urls.length > 0 && signIn !== '') print(style('dim', 'Each URL signs you in as the administrator "olga".'));
}

function headline(prepared: Prepared): string {
  const { id, features } = prepared.license;
  if ('running' in prepared)
    return `${style('bold', 'The demo is running.')} Its users, licenses and history are fictitious; ${prepared.running.length} clients are active.`;
  const seats = features.map((feature) => `${feature.name} ${seatsText(feature)}`);
  return `${style('bold', 'The triad is running.')} License ${id}: ${seats.join(', ')}`;
}

function seatsText(feature: LicenseFeature): string {
  const { count, metered } = feature;
  return count === 'uncounted' || metered !== undefined ? countText(feature) : plural(count, 'seat');
}

/** Returns the headline. */
async function showFailure({ directory }: TriadDirectory, processes: readonly TriadProcess[]): Promise<string> {
  const isEnded = processes.every(({ isRunning }) => !isRunning);
  const when = isEnded ? 'All servers have exited' : `No leader was elected within ${readyMsMax / 1_000} s`;
  printError(`${style('red', `${when}.`, process.stderr)} The last lines of their logs:`);
  for (const { server } of processes) {
    printError(`\n${server.name}, ${typed(server.logPath)}:`);
    for (const line of readableLogEnd(await readFile(server.logPath, 'utf8').catch(() => ''))) printError(`  ${line}`);
  }
  printError(`\nKeys, configuration and data are in ${typed(directory)}.`);
  return `${when}.`;
}
