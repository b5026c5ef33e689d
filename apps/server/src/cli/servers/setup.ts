import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { checkedVendorUrl } from '@lic/client/internal';
import { sha256Hex } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { parseLicenseKey, type ServerBody } from '@lic/vendor';
import { usageDirectory } from '../../config/data-paths.ts';
import { declareFirstStart, takeFirstStart } from '../../daemon/first-start.ts';
import { enlargeThreadPool } from '../../daemon/thread-pool.ts';
import { fileKinds } from '../../files/file-kinds.ts';
import { makeDirectory } from '../../files/make-directory.ts';
import { readText } from '../../files/read-file.ts';
import { replaceFile } from '../../files/replace-file.ts';
import { plain, print, printError } from '../../output/print.ts';
import { describeFailure } from '../../remote/requests.ts';
import { configureServer } from '../../site/by-key/configure-server.ts';
import { finishSetup } from '../../site/by-key/finish-setup.ts';
import { firstConfigIn, localServers, type SetupRecord, writeRecord } from '../../site/by-key/local-site.ts';
import { isNewSale, saveNewSale } from '../../site/by-key/new-sale.ts';
import { type Issued, obtainLicense, offlineRequest, type SetupTask } from '../../site/by-key/obtain-license.ts';
import { OwnServer } from '../../site/by-key/own-server.ts';
import { checkListApplied } from '../../site/by-key/setup-warnings.ts';
import { needsOtherLicense, type TakeOver, takeOver } from '../../site/by-key/take-over.ts';
import { answerIn, laterProxy, namedProxy } from '../../site/by-key/vendor-calls.ts';
import { startService, unitOf } from '../../site/setup/start-command.ts';
import { actAsOwnerOf, becomeOwnerOf } from '../../system/as-owner.ts';
import { usageError } from '../../system/usage-error.ts';

/** Options of `lic setup`. */
export interface SetupOptions extends Pick<SetupTask, 'servers' | 'as' | 'replaces' | 'name' | 'proxy'> {
  readonly dir?: string;
  readonly offline?: boolean;
  readonly pull?: boolean;
  /** The file that the vendor's page has returned. */
  readonly answer?: string;
}

/** What a set-up has learned from the vendor. A repeated one has only its record, and so no `license`. */
type Facts = Pick<Issued, 'customer' | 'isFirst'> & Partial<Pick<Issued, 'license'> & TakeOver>;

interface Configured {
  readonly server: OwnServer;
  readonly record: SetupRecord;
  /** No client can hold a seat. */
  readonly isNew: boolean;
}

/** `lic setup URL KEY`: leads from a license key to a running server. Exit code 1 also means a written request, or a warning. */
export async function setup(url: string, typedKey: string, options: SetupOptions): Promise<number> {
  enlargeThreadPool();
  checkedVendorUrl(url);
  namedProxy(options);
  const key = parseLicenseKey(typedKey);
  const first = firstConfigIn(options.dir);
  const isService = options.dir === undefined && unitOf(first) !== undefined && existsSync('/run/systemd/system');
  if (isService && process.geteuid?.() !== 0)
    throw usageError('Only root can set up the service. Use sudo, or serve in the foreground with --dir DIR.');
  const answer = options.answer === undefined ? undefined : await readAnswer(options.answer);
  await makeDirectory(dirname(first));
  const task = { ...options, url, key, first, site: await localServers(first) };
  const outcome = await asOwner(first, () => configure(task, answer));
  if ('licSetup' in outcome) return writeRequest(outcome, url);

  const { server, record } = outcome;
  const isRepeated = task.site.some(({ path }) => path === server.path);
  // The line of a server that replaces another may still list that one.
  const isJoinLine = record.joinSteps !== undefined || (record.joinedBy ?? null) === options.servers;
  const isApplied = !isRepeated || isJoinLine || (await checkListApplied(server.path, options));
  if ((await server.status()) === undefined) {
    if (!isService) return serveInForeground(outcome);
    await startAsService(outcome);
  }
  const isComplete = await asOwner(first, () => finishSetup(server, record));
  return isApplied && isComplete ? 0 : 1;
}

/** Root works as the owner of the file's directory, so that checks, files and the host id are those of that account. */
async function asOwner<Result>(file: string, work: () => Promise<Result>): Promise<Result> {
  using _account = await actAsOwnerOf(dirname(file));
  return await work();
}

/** Returns the registration instead if there is no way to the vendor. */
async function configure(
  task: SetupTask & SetupOptions,
  answer?: Issued,
): Promise<Configured | ServerBody<'register'>> {
  const keyHash = sha256Hex(task.key);
  // Later pulls run under systemd, without this environment.
  let usedProxy: string | undefined;
  const onProxy = (url: string | undefined): void => {
    usedProxy = url;
  };
  const remember = async (path: string, facts: Facts) => {
    const { customer, license, isFirst, joinSteps, isRebuilt = false } = facts;
    const server = await OwnServer.of(path);
    const before = task.site.find((one) => one.path === path);
    if (before !== undefined && !isRebuilt) {
      const isReturn = license !== undefined && (await isNewSale(server, before.record, { customer, license }));
      // The file is saved before the record, because a command that finds the record no longer asks the vendor.
      if (isReturn) await saveNewSale(server, license);
      const next = isReturn
        ? "Its server gets this key's license."
        : "lic license pull loads the vendor's latest file.";
      print(plain(`${path} exists, and stays as it is. ${next}`));
    }
    const isEmpty = !existsSync(usageDirectory(server.config.data));
    const needsAdministrator = isEmpty || before?.record?.needsAdministrator === true;
    const way = usedProxy === undefined ? laterProxy(task, before?.record) : { proxy: usedProxy, isSiteProxy: true };
    if (usedProxy !== undefined)
      print('The proxy of HTTPS_PROXY is saved in setup.json for renewals, with any password.');
    const pulls = task.pull ?? before?.record?.pulls ?? (task.offline !== true && answer === undefined);
    const joinedBy = joinSteps === undefined ? before?.record?.joinedBy : task.servers;
    const record = { url: task.url, ...way, customer, keyHash, needsAdministrator, joinSteps, joinedBy, pulls };
    await writeRecord(path, record);
    return { server, record, isNew: isFirst && isEmpty && before === undefined };
  };
  const known = task.site.find(({ record }) => record?.keyHash === keyHash);
  if (known?.record !== undefined && !(await needsOtherLicense(known, task.servers)))
    return remember(known.path, { ...known.record, isFirst: false });
  // It might be this vendor's server, which must not get a second one beside it.
  const broken = task.site.find(({ servers }) => servers.length === 0)?.path;
  if (broken !== undefined)
    throw usageError(`${broken} or its license can't be used, and lic serve --check says why. Repair or remove it.`);
  const issued =
    answer ??
    (task.offline === true
      ? undefined
      : await obtainLicense({ ...task, ...laterProxy(task), onProxy }).catch(reportOutage));
  if (issued === undefined && known !== undefined)
    throw usageError("A change of servers needs the vendor's service, or else the files of lic request --identity.");
  if (issued === undefined) return offlineRequest(task);
  const taken = await takeOver(task, issued);
  const site = taken.isRebuilt === true ? await localServers(task.first) : task.site;
  return remember(await configureServer({ ...task, site, servers: taken.servers }, issued), { ...issued, ...taken });
}

function reportOutage(error: unknown): undefined {
  if (!isLicError(error, 'ACTIVATION_UNAVAILABLE')) throw error;
  printError(plain(describeFailure(error)));
}

async function readAnswer(path: string): Promise<Issued> {
  const issued = answerIn('register', await readText(path, fileKinds.license))?.issued;
  // A file can be used again at any time, so it never proves that no client holds a seat.
  if (issued !== undefined) return { ...issued, isFirst: false };
  throw usageError(`${path} is not the answer that the vendor's page gives once all servers have registered.`);
}

async function writeRequest(request: ServerBody<'register'>, url: string): Promise<number> {
  const path = resolve(`lic-request-${request.rank}.json`);
  await asOwner(path, () => replaceFile(path, `${JSON.stringify(request, null, 2)}\n`, 0o600));
  print(plain(`This machine is number ${request.rank} of: ${request.servers.join(', ')}`));
  print(plain(`Wrote ${path}, which contains your key. Enter the request of each server at ${url}`));
  print('The last one returns lic-answer.json. Then repeat this command on each server with --answer lic-answer.json');
  return 1;
}

async function startAsService({ server: { path, config }, isNew }: Configured): Promise<void> {
  const withdraw = () => asOwner(path, () => takeFirstStart(config.data, runtime.now()));
  await (isNew ? asOwner(path, () => declareFirstStart(config.data, runtime.now())) : withdraw());
  if (startService(path) === true) return;
  await withdraw();
  throw new LicError('NO_SERVER', `The service ${unitOf(path)} did not start. Correct that, and repeat the command.`);
}

async function serveInForeground({ server, record, isNew }: Configured): Promise<number> {
  const { becomeServer } = await import('./serve.ts');
  await becomeOwnerOf(dirname(server.path));
  const finish = (): void =>
    void finishSetup(server, record).then(
      () => print('This command is the server: Ctrl-C stops it, and the same command starts it again.'),
      (error: unknown) => printError(plain(`The set-up is not complete: ${describeFailure(error)}`)),
    );
  return becomeServer({ config: server.path, new: isNew }, finish);
}
