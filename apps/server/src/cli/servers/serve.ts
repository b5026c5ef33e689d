import { resolve as resolvePath } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { whyTokenIsRefused } from '@lic/common/src/config/admin-token.ts';
import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import { readServerConfig, type ServerConfig } from '@lic/common/src/config/server-config.ts';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import { fileRefusals } from '@lic/common/src/files/file-kinds.ts';
import { writeOnce } from '@lic/common/src/output/background-output.ts';
import { jsonError } from '@lic/common/src/output/json-error.ts';
import { visible } from '@lic/common/src/output/print.ts';
import { untilInterrupted } from '@lic/common/src/system/interrupted.ts';
import { whenParentIsGone } from '@lic/common/src/system/parent-process.ts';
import { isReadinessAwaited, notifyReady } from '@lic/common/src/system/readiness.ts';
import { consoleFiles } from '@lic/console';
import { errorCode, errorMessage, isLicError } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { SharedWork } from '@lic/server-app';
import { deniedFiles, isDenial } from '../../check/denied-files.ts';
import { keepConfigPrivate } from '../../daemon/config-privacy.ts';
import { lockDataDirectory } from '../../daemon/data-lock.ts';
import { keepTicksFast } from '../../daemon/fast-ticks.ts';
import { takeFirstStart } from '../../daemon/first-start.ts';
import { LiveSettings } from '../../daemon/live-settings.ts';
import { createPinoLogger, type LevelledLogger } from '../../daemon/logging/pino-logger.ts';
import { openServerLog } from '../../daemon/logging/server-log.ts';
import { processPuller } from '../../daemon/process-puller.ts';
import { answerRereadRequests, type RereadOutcome } from '../../daemon/reread-requests.ts';
import { retryStartup } from '../../daemon/retry.ts';
import { composeServer, runServer, type StopReason } from '../../daemon/serve.ts';
import { enlargeThreadPool, exitNow, exitSoon } from '../../daemon/thread-pool.ts';
import { checkNotMoving } from '../../daemon/unfinished-move.ts';
import { processReader } from '../../daemon/usage-process.ts';
import { warmUpAsStandby } from '../../daemon/warm-up.ts';
import { otherMachineAdvice } from '../../site/other-machine.ts';
import { siteView } from '../../site/site-view.ts';

/** Options of `lic serve`. */
export interface ServeOptions {
  readonly config: string;
  readonly new?: boolean;
  readonly check?: boolean;
  readonly reread?: boolean;
  readonly json?: boolean;
  readonly exitWithParent?: boolean;
}

/** `lic serve`: runs a server until SIGTERM or SIGINT. SIGHUP rereads a part of the configuration. */
export async function serve(options: ServeOptions): Promise<number> {
  if (options.check === true) return (await import('./check.ts')).check(options);
  if (options.reread === true) return (await import('./reread.ts')).reread(options);
  return becomeServer(options);
}

/** Makes this process the server of a configuration. The process exits when the server stops. */
export async function becomeServer(options: ServeOptions, onListening?: () => void): Promise<number> {
  enlargeThreadPool();
  keepTicksFast();
  let hasEarlyHangUp = false;
  process.once('SIGHUP', () => (hasEarlyHangUp = true));
  const config = await readServerConfig(options.config);
  await checkNotMoving(options.config, config.data);
  // A server that has started keeps it until the process exits.
  let lock: Disposable | undefined;
  const log = openServerLog(() => lock && config.data, runtime);
  const logger = createPinoLogger(config.logLevel, log);
  let rereads: SharedWork<RereadOutcome> | undefined;
  using interrupted = untilInterrupted({ reload: () => void rereads?.next() });
  const stopped = stopSignal(interrupted.first, options.exitWithParent === true);
  process.on('uncaughtException', (error) => {
    logger.error('stopping because of an unhandled error', { err: error });
    exitNow(1);
  });
  if (config.allowShortLeases) logger.warn('leases under 10 s are honoured (allowShortLeases): for tests only');
  let isNew = options.new === true;
  // A service manager retries a failed start itself, and its start command would hang while this process retried.
  const retriesStart = !isReadinessAwaited();
  const compose = async () => {
    lock ??= await lockData(config);
    if (await takeFirstStart(config.data, runtime.now())) isNew = true;
    const live = await LiveSettings.read(config);
    await warnOfRefusedToken(config, logger);
    rereads = new SharedWork(runtime, 0, () => reload(options.config, { config, live, logger }));
    const server = await composeServer(config, {
      isNew,
      retriesStart,
      logger,
      droppedLogLines: () => log.dropped,
      live,
      configPath: resolvePath(options.config),
      usageReader: processReader,
      puller: processPuller(resolvePath(options.config), config.data),
      assets: consoleFiles,
      site: siteView({ first: firstConfigPath(options.config, config), own: resolvePath(options.config) }, runtime),
    });
    return { server, reread: rereads };
  };
  const { server, reread } = await retryStartup(compose, { runtime, logger, stopped, retriesStart }).catch(
    async (error: unknown) => {
      lock?.[Symbol.dispose]();
      if (isDenial(error)) await logDeniedFiles(config, logger);
      throw error;
    },
  );
  // The configuration may have changed after it was read.
  if (hasEarlyHangUp) void reread.next();
  const started = server.start();
  try {
    await started;
  } catch (error) {
    const code = errorCode(error);
    // Only the first start needs the license file. After that, the license is in the log.
    // The license's reader wraps its errors, so a bare ENOENT concerns another file.
    if (isLicError(error, 'ENOENT') || (fileRefusals as readonly string[]).includes(code))
      await asConfigError('license', config.license.join(', '), 'the signed license file', started);
    const advice = code === 'HOST_ID_MISMATCH' ? await otherMachineAdvice(options.config, config) : undefined;
    const denied = isDenial(error) ? await deniedFiles(config) : undefined;
    logger.error('this server could not start', { code, reason: errorMessage(error), advice, ...denied });
    if (options.json === true) writeOnce(1, `${visible(jsonError(error))}\n`);
    // A service manager does not restart the server after exit code 2.
    const needsAdministrator = code === 'ADDRESS_INVALID' || advice !== undefined;
    return await exitSoon(needsAdministrator ? 2 : 1, runtime);
  }
  void keepConfigPrivate(options.config, config, logger);
  // A start needs only some of the files, and must not wait for the disk of the usage record.
  void logDeniedFiles(config, logger);
  // Node's own listener writes synchronously. There is none with `--no-warnings`.
  if (process.listenerCount('warning') > 0)
    process.removeAllListeners('warning').on('warning', (warning) => logger.warn('Node warns', { err: warning }));
  using _requests = answerRereadRequests(config.data, runtime, () => reread.next());
  if (options.json === true) {
    const ready = `${JSON.stringify({ ready: true, pid: process.pid, addresses: server.addresses })}\n`;
    writeOnce(1, ready, (failure) => logger.warn("standard output can't be written", { ...failure }));
  }
  notifyReady(logger.warn);
  onListening?.();
  warmUpAsStandby({ server, runtime, timing: config.profile });
  const code = await runServer(server, { logger, stopped, timing: config.profile });
  // Clients that don't close their connections would keep the process alive.
  return await exitSoon(code, runtime);
}

/** A directory that is in use is no mistake in the configuration, so a service manager tries again. */
function lockData({ data }: ServerConfig): Promise<Disposable> {
  const locking = lockDataDirectory(data);
  return locking.catch((error: unknown) => {
    if (isLicError(error, 'STORE_IN_USE') || isLicError(error, 'LOCK_UNAVAILABLE')) throw error;
    return asConfigError('data', data, 'a writable directory', locking);
  });
}

async function logDeniedFiles(config: ServerConfig, logger: LevelledLogger): Promise<void> {
  const denied = await deniedFiles(config);
  if (denied !== undefined)
    logger.error('this server has no permission to access files in its data directory', { ...denied });
}

/** Resolves at the first request to stop, or when the parent process is gone. */
function stopSignal(first: Promise<StopReason>, exitWithParent: boolean): Promise<StopReason> {
  return new Promise((resolve) => {
    void first.then(resolve);
    if (exitWithParent) whenParentIsGone(() => resolve('parent'));
  });
}

interface Running {
  readonly config: ServerConfig;
  readonly live: LiveSettings;
  readonly logger: LevelledLogger;
}

const rereadKeys: ReadonlySet<keyof ServerConfig> = new Set([
  'logLevel',
  'tls',
  'origins',
  'alerts',
  'directory',
  'signIn',
  'holdUpgrade',
  'lease',
  'drift',
  'margin',
  'borrowMargin',
  'allowShortLeases',
]);

async function warnOfRefusedToken({ data }: ServerConfig, logger: LevelledLogger): Promise<void> {
  const problem = await whyTokenIsRefused(data);
  if (problem !== undefined) logger.warn(problem);
}

/** Never rejects: an invalid configuration changes nothing. */
async function reload(path: string, { config, live, logger }: Running): Promise<RereadOutcome> {
  try {
    const next = await readServerConfig(path);
    await live.reload(next);
    logger.setLevel(next.logLevel);
    await keepConfigPrivate(path, next, logger);
    await warnOfRefusedToken(next, logger);
    const others = (Object.keys({ ...config, ...next }) as (keyof ServerConfig)[]).filter(
      (key) => !rereadKeys.has(key) && !isDeepStrictEqual(config[key], next[key]),
    );
    logger.info(
      'the admin token, the certificate, the origins, the alerts, the directory and the log level were reloaded',
    );
    if (others.length > 0) logger.warn('other configuration changes require a restart', { keys: others });
    return { ok: true, needRestart: others };
  } catch (error) {
    logger.error('the configuration could not be reloaded; the previous one stays active', {
      reason: errorMessage(error),
    });
    return { ok: false, code: errorCode(error), message: errorMessage(error) };
  }
}
