import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkedVendorUrl } from '@lic/client/internal';
import { fileKinds } from '@lic/common/src/files/file-kinds.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { readInput, readText } from '@lic/common/src/files/read-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { plain, print, printAsProgress, printError, printResult } from '@lic/common/src/output/print.ts';
import { describeFailure } from '@lic/common/src/remote/requests.ts';
import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { prepareDirectory, prepareFirstService, serviceOf } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { sleep } from '@lic/runtime/internal/async';
import { checkFirewall } from '@lic/server/src/check/check-firewall.ts';
import { printFindings } from '@lic/server/src/check/finding.ts';
import { enlargeThreadPool } from '@lic/server/src/daemon/thread-pool.ts';
import {
  firstConfigIn,
  isReplacing,
  type LocalServer,
  localServers,
  readRecord,
} from '@lic/server/src/site/local-site.ts';
import type { ServerBody } from '@lic/vendor';
import { configureServer } from '../by-key/configure-server.ts';
import { finishSetup } from '../by-key/finish-setup.ts';
import { arrive } from '../by-key/move-out/arrive.ts';
import type { MoveOptions } from '../by-key/move-out/consent.ts';
import { callOffMove, moveOut } from '../by-key/move-out/move-out.ts';
import {
  askForSale,
  type Issued,
  obtainLicense,
  offlineRequest,
  type SetupTask,
  type TimedSale,
} from '../by-key/obtain-license.ts';
import { GivenBackup } from '../by-key/replacement/given-backup.ts';
import { LocalMachine } from '../by-key/replacement/local-machine.ts';
import { needsVendor } from '../by-key/replacement/server-files.ts';
import { ServerReplacement } from '../by-key/replacement/server-replacement.ts';
import { doubtAbout, keyToSend } from '../by-key/setup-key.ts';
import { type Configured, SetupRecorder } from '../by-key/setup-recorder.ts';
import { checkListApplied } from '../by-key/setup-warnings.ts';
import { answerIn, laterProxy, namedProxy } from '../by-key/vendor-calls.ts';
import { ServerStarter } from './server-starter.ts';

/** Options of `lic setup`. */
export interface SetupOptions extends Pick<SetupTask, 'servers' | 'as' | 'replaces' | 'name' | 'proxy'>, MoveOptions {
  readonly dir?: string;
  /** The backup from which a new triad begins. */
  readonly backup?: string;
  /** Ends a move out of hosted seats instead. */
  readonly callOff?: boolean;
  readonly offline?: boolean;
  readonly pull?: boolean;
  /** The file that the vendor's page has returned. */
  readonly answer?: string;
  readonly json?: boolean;
}

/** A clerk may take days, and each request takes the customer's lock. */
const replacementPollMs = 2_000;

/** One run of the command. */
interface Run {
  readonly task: SetupTask & SetupOptions;
  readonly recorder: SetupRecorder;
  readonly starter: ServerStarter;
  readonly answer: Issued | undefined;
  readonly backup: GivenBackup | undefined;
}

/** `lic setup URL KEY`: leads from a license key to a running server. Exit code 1 also means a written request, or a warning. */
export async function setup(url: string, typedKey: string, options: SetupOptions): Promise<number> {
  enlargeThreadPool();
  if (options.json === true) printAsProgress();
  checkedVendorUrl(url);
  namedProxy(options);
  const key = keyToSend(typedKey === '-' ? (await readInput(fileKinds.licenseKey)).trim() : typedKey);
  const first = firstConfigIn(options.dir);
  if (options.callOff === true) return callOffMove({ ...options, ...laterProxy(options), url, key });
  const isService = options.dir === undefined && serviceOf(first) !== undefined && services.isAvailable;
  if (isService) checkPrivileges();
  const answer = options.answer === undefined ? undefined : await readAnswer(options.answer);
  await using backup = options.backup === undefined ? undefined : await GivenBackup.open(options.backup);
  if (isService) prepareFirstService();
  else prepareDirectory(dirname(first));
  await makeDirectory(dirname(first));
  const task = { ...options, url, key, first, site: await localServers(first) };
  const starter = new ServerStarter(isService);
  const run = { task, recorder: new SetupRecorder(task), starter, answer, backup };
  return await starter.exitCodeAfter(() => setUpServer(run));
}

function checkPrivileges(): void {
  const { administrator, elevate } = services.words;
  if (!services.isPrivileged())
    throw usageError(
      `Only ${administrator} can set up the service. ${elevate}, or run the server in the foreground with --dir DIR.`,
    );
}

async function setUpServer(run: Run): Promise<number> {
  const { task, starter } = run;
  const outcome = await configure(run);
  if ('licSetup' in outcome) return writeRequest(outcome, task);

  const { server, record } = outcome;
  if (run.backup !== undefined && !isReplacing(record))
    print('The backup was ignored because this server is already configured. To restore a backup, use `lic restore`.');
  const before = task.site.find(({ path }) => path === server.path);
  const isRepeated = before !== undefined;
  // The line of a server that replaces another may still list that one.
  const isJoinLine = isReplacing(record) || (record.joinedBy ?? null) === task.servers;
  const isApplied = !isRepeated || isJoinLine || (await checkListApplied(server.path, task));
  // The first run has checked the firewall with the new configuration.
  if (isRepeated) printFindings(await checkFirewall(server.config.listen));
  const isStopped = !starter.isServing && (await server.status()) === undefined;
  if (isStopped) await starter.start(server.path, outcome);
  const finished = await asOwner(task.first, () => finishSetup(server, record, outcome.hasMoved));
  const changed = isStopped || finished.hasChanged || !isDeepStrictEqual(before?.record, await readRecord(server.path));
  if (task.json === true) printResult(JSON.stringify({ changed, config: server.path, servers: finished.addresses }));
  return isApplied && finished.isComplete ? 0 : 1;
}

/** Returns the registration instead if there is no way to the vendor. */
async function configure(run: Run): Promise<Configured | ServerBody<'register'>> {
  const { task, recorder, answer, backup } = run;
  const known = task.site.find(({ record }) => record?.keyHash === recorder.keyHash);
  if (known !== undefined && !(await asOwner(task.first, () => needsVendor(known, task.servers))))
    return recorder.repeat(known);
  // It might be this vendor's server, which must not get a second one beside it.
  const broken = task.site.find(({ servers }) => servers.length === 0)?.path;
  if (broken !== undefined)
    throw usageError(
      `${broken} or its license can't be used. Run lic serve --check for details, then repair or remove it.`,
    );

  const online = { ...task, ...laterProxy(task), onProxy: recorder.onProxy };
  const isOffline = answer !== undefined || task.offline === true;
  const sale = isOffline ? undefined : await askForSale(online).catch(reportOutage);
  const doubt = sale === undefined && answer === undefined ? doubtAbout(task.key) : undefined;
  if (doubt !== undefined) printError(plain(doubt));
  if (sale !== undefined && known === undefined) {
    const arrived = await (sale.isHosted === true ? moveOut(online, sale) : arrive(online, sale, backup));
    // The hosted server's clients may still hold seats, so this is never a first start.
    if (arrived !== undefined)
      return { ...(await recorder.save(arrived.path, { customer: arrived.customer, isFirst: false })), hasMoved: true };
  }
  if (sale?.isIssued === true) return replaceServer({ ...run, task: online }, sale);
  if (backup !== undefined)
    throw usageError(
      "--backup requires the vendor's service and a key with registered servers. Otherwise use lic restore.",
    );
  if (answer !== undefined) return configureAsUsual(run, answer);
  if (sale === undefined) return withoutVendor(run, known);
  return configureAsUsual(run, await asOwner(task.first, () => obtainLicense(online, sale)));
}

async function configureAsUsual({ task, recorder }: Run, issued: Issued): Promise<Configured> {
  return recorder.save(await asOwner(task.first, () => configureServer(task, issued)), issued);
}

async function withoutVendor({ task, recorder }: Run, known: LocalServer | undefined) {
  if (known === undefined) return asOwner(task.first, () => offlineRequest(task));
  // A server that has the vendor's file can join without the vendor.
  const isReady = await asOwner(
    task.first,
    async () => !(await needsVendor({ ...known, record: undefined }, undefined)),
  );
  if (isReplacing(known.record) && isReady) return recorder.repeat(known);
  throw usageError(
    "To replace servers, either connect to the vendor's service or send the vendor request files created with `lic request --identity`.",
  );
}

/** Plans and acts in rounds, until this machine's server has a vote or turns out to replace none. */
async function replaceServer(run: Run, sale: TimedSale): Promise<Configured> {
  const { task, recorder, starter, backup } = run;
  backup?.checkVendor(sale.vendor);
  const machine = new LocalMachine({
    task,
    vendor: sale.vendor,
    clockOffsetMs: sale.clockOffsetMs,
    isService: starter.isService,
    backup,
    remember: (path, customer) => recorder.beginReplacement(path, customer),
    start: (path) => starter.start(path, { isNew: false }),
  });
  const rounds = new ServerReplacement(machine);
  for (;;) {
    const outcome = await rounds.advance();
    if (outcome?.kind === 'finish') return recorder.endReplacement(outcome.path);
    if (outcome?.kind === 'setUpAsUsual') {
      const { customer, licenseText, vendorKey } = outcome.acceptance;
      return configureAsUsual(run, { customer, license: licenseText, vendorKey, isFirst: false });
    }
    await sleep(runtime, replacementPollMs);
  }
}

function reportOutage(error: unknown): undefined {
  if (!isLicError(error, 'ACTIVATION_UNAVAILABLE')) throw error;
  printError(plain(describeFailure(error)));
}

async function readAnswer(path: string): Promise<Issued> {
  const issued = answerIn('register', await readText(path, fileKinds.license))?.issued;
  // A file can be used again at any time, so it never proves that no client holds a seat.
  if (issued !== undefined) return { ...issued, isFirst: false };
  throw usageError(`${path} is not the answer file that the vendor's page returns once all servers have registered.`);
}

async function writeRequest(request: ServerBody<'register'>, { url, json }: Run['task']): Promise<number> {
  const path = resolve(`lic-request-${request.rank}.json`);
  await asOwner(path, () => replaceFile(path, `${JSON.stringify(request, null, 2)}\n`, 'private'));
  print(plain(`This machine is server ${request.rank} of: ${request.servers.join(', ')}`));
  print(plain(`Wrote ${path}, which contains your key. Submit each server's request at ${url}`));
  print(
    'After the last request, the page returns lic-answer.json. Then rerun this command on each server with --answer lic-answer.json',
  );
  if (json === true) printResult(JSON.stringify({ changed: true, request: path }));
  return 1;
}
