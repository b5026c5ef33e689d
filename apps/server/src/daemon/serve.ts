import { asConfigError } from '@lic/common/src/config/as-config-error.ts';
import { recordedReplacementPath, usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { initialSettings } from '@lic/common/src/config/ledger-settings.ts';
import type { ServerConfig } from '@lic/common/src/config/server-config.ts';
import { firstConfigPath } from '@lic/common/src/config/site-members.ts';
import { readOwnFile } from '@lic/common/src/files/read-own-file.ts';
import { replaceFile } from '@lic/common/src/files/replace-file.ts';
import { certificatePath } from '@lic/common/src/keys/certificate.ts';
import { readIdentity, readVendorKey } from '@lic/common/src/keys/key-files.ts';
import { productVersion } from '@lic/common/src/system/product-version.ts';
import { nodeFileSystem } from '@lic/consensus';
import { type HttpApiOptions, httpApi } from '@lic/http-api';
import { type ConsensusTiming, errorMessage, type Logger } from '@lic/interfaces';
import type { Notice, StatusReport } from '@lic/protocol';
import type { Site } from '@lic/protocol/api';
import { runtime } from '@lic/runtime';
import { ignoreSecret } from '@lic/runtime/internal/files';
import { type ClientLimits, createServer, type Server, type UsageReader } from '@lic/server-app';
import { adviceWithPaths } from './advice-with-paths.ts';
import { certificateProblems } from './certificate-notices.ts';
import { DecisionWatch } from './decision-watch.ts';
import { probeDisk } from './disk-probe.ts';
import { DiskSpace } from './disk-space.ts';
import { SystemHostLocks } from './host-lock.ts';
import { licenseFiles } from './license-file.ts';
import { ListeningNotices } from './listening-notices.ts';
import { LiveSettings } from './live-settings.ts';
import { logOptions } from './log-options.ts';
import { droppedLineNotices } from './logging/server-log.ts';
import { ServerMetrics } from './metrics/server-metrics.ts';
import { outdatedAddressNotices } from './outdated-addresses.ts';
import { type Puller, PullLoop } from './pull-loop.ts';
import { PulledLicense, type PulledLicenseParts, pulledPath } from './pulled-license.ts';
import { serversEverNamed } from './replaced-licenses.ts';
import { UsageDisk } from './usage-disk.ts';
import { vendorDecisionPath } from './vendor-decision.ts';

/** Composes the server for a configuration. The plug-ins are chosen only here. */
export async function composeServer(
  config: ServerConfig,
  options: {
    readonly isNew: boolean;
    readonly retriesStart?: boolean;
    readonly logger: Logger;
    /** The number of lines that the logger could not write. */
    readonly droppedLogLines?: () => number;
    readonly live?: LiveSettings;
    /** The absolute path of the configuration, for advice. */
    readonly configPath?: string;
    /**
     * Creates the reader of the usage record. It is injected because only the `lic` executable can start the reader's
     * child process.
     */
    readonly usageReader?: (directory: string) => UsageReader;
    /** Pulls renewals. It starts a child process too. */
    readonly puller?: Puller & Pick<PulledLicenseParts, 'loadSaved'>;
    /** The files of the console, which only `lic` itself contains. */
    readonly assets?: HttpApiOptions['assets'];
    /** Lists the triads of the site, given this server's report. */
    readonly site?: (ownReport: () => Promise<StatusReport>) => Promise<Site>;
  },
): Promise<Server> {
  const { license, vendorKey, identity, data } = config;
  const { site, puller, droppedLogLines = () => 0 } = options;
  const live = options.live ?? (await LiveSettings.read(config));
  const vendorKeys = await Promise.all(
    vendorKey.map((one) => asConfigError('vendorKey', one, "the vendor's public key, or its file", readVendorKey(one))),
  );
  const notices = new ListeningNotices(runtime, config, live);
  const certificate = config.tls?.cert ?? certificatePath(data);
  const disk = new DiskSpace();
  await disk.watch(runtime, data);
  const files = licenseFiles(license);
  const pulled = new PulledLicense({
    runtime,
    logger: options.logger,
    path: pulledPath(data),
    readSaved: () => readOwnFile(pulledPath(data)),
    readLicense: files.readLicense,
    loadSaved: puller?.loadSaved,
  });
  const firstConfig = options.configPath && firstConfigPath(options.configPath, config);
  await pulled.prepare();
  // Without a clock, it never writes synchronously.
  const usageDisk = new UsageDisk(nodeFileSystem(), runtime);
  const logNotices = droppedLineNotices(droppedLogLines, runtime);
  const metrics: ServerMetrics = new ServerMetrics(runtime, data, () => server.readings(), droppedLogLines);
  const inForce = () => {
    const { ledger } = server.inspect();
    return { license: ledger.license(), timeMs: ledger.summary().licenseTimeMs };
  };
  const pulls: PullLoop | undefined = puller && new PullLoop({ runtime, logger: options.logger, puller, inForce });
  const identityFile = await asConfigError(
    'identity',
    identity,
    'a key file generated by lic identity',
    readIdentity(identity),
  );
  await ignoreSecret(identity);
  const decisions: DecisionWatch = new DecisionWatch({
    runtime,
    logger: options.logger,
    identity: identityFile.publicKey,
    serversInForce: () => inForce().license?.servers,
    readDecision: () => readOwnFile(vendorDecisionPath(data)),
    readMark: () => readOwnFile(recordedReplacementPath(data)),
    writeMark: (mark) => replaceFile(recordedReplacementPath(data), mark),
  });
  const { servers: configured = [] } = config;
  const earlier = configured.length === 0 ? [] : (await Promise.all(license.map(serversEverNamed))).flat();
  const licenseNotices = (): readonly Notice[] => {
    const decided = decisions.notices();
    return [
      // A file with other servers is held back too, but the decision says more about it.
      ...(decided.length > 0 ? decided : pulled.notices),
      ...(pulls?.notices() ?? []),
      ...outdatedAddressNotices({
        configured,
        inForce: inForce().license?.servers ?? [],
        earlier,
        path: options.configPath,
      }),
    ];
  };
  // The license file may be missing: only a first start needs it.
  const server: Server = createServer({
    runtime,
    logger: options.logger,
    transports: live.transports,
    meter: metrics,
    http: httpApi({ version: productVersion, metrics: () => metrics.text(), assets: options.assets }),
    ...(await logOptions(config)),
    identity: identityFile,
    hostLocks: new SystemHostLocks(options.logger),
    vendorKey: vendorKeys,
    ...files,
    usage: {
      fileSystem: usageDisk.fileSystem,
      reader: options.usageReader?.(usageDirectory(data)),
      folder: usageDirectory(data),
      ...(config.usage.keepDays === undefined ? {} : { keepDays: config.usage.keepDays }),
    },
    listen: config.listen,
    acceptsPlain: config.plain === 'accept',
    get origins() {
      return live.origins;
    },
    notices: () => [
      ...notices.list(),
      ...disk.notices(live.diskFreeMiB),
      ...usageDisk.notices(),
      ...logNotices(),
      ...licenseNotices(),
    ],
    incidents: decisions,
    adviceFor: (notice) =>
      adviceWithPaths(
        decisions.withAdmissions(notice),
        { config: options.configPath, firstConfig, license, certificate },
        pulls?.mode,
        pulled.dueText,
      ),
    diskFreeBytes: () => disk.freeBytes,
    probeDisk: () => probeDisk(data),
    isLockedOut: () => certificateProblems(live.certificates, runtime.now()).some(({ locksOut }) => locksOut),
    alerts: () => live.alerts,
    site: site && (() => site(() => server.status())),
    directory: () => live.directory,
    // A port that the operating system chooses can't be listed in a license or configuration.
    checksAddresses: !config.listen.some((address) => address.endsWith(':0')),
    ...(config.servers === undefined ? {} : { servers: config.servers }),
    isNew: options.isNew,
    retriesStart: options.retriesStart,
    get adminToken() {
      return live.adminToken;
    },
    get signIn() {
      return live.signIn;
    },
    get holdUpgrade() {
      return live.holdUpgrade;
    },
    areNamesPublic: config.public === 'names',
    timing: config.profile,
    settings: initialSettings,
    get wantedSettings() {
      return live.wantedSettings;
    },
    failback: config.failback,
    ...(config.failbackAfter === undefined ? {} : { failbackAfterMs: config.failbackAfter }),
    clientLimits: limitsOf(config),
    pid: process.pid,
    version: productVersion,
  });
  notices.logTo(options.logger);
  await decisions.start();
  void pulls?.watch();
  void pulled.watch();
  return server;
}

function limitsOf({ limits: { unreadMiB, ...limits } }: ServerConfig): Partial<ClientLimits> {
  return unreadMiB === undefined ? limits : { ...limits, unreadChars: unreadMiB * 1024 * 1024 };
}

/** The reason why a running server stops. */
export type StopReason = 'SIGTERM' | 'SIGINT' | 'SIGHUP' | 'SIGBREAK' | 'parent';

/** A leadership transfer takes at most one election timeout. After this additional time, the process exits anyway. */
const stopGraceMs = 5_000;

/** Runs a server until `stopped` resolves, then stops it, which transfers leadership. Returns the exit code. */
export async function runServer(
  server: Server,
  options: { readonly logger: Logger; readonly stopped: Promise<StopReason>; readonly timing: ConsensusTiming },
): Promise<number> {
  const { logger, stopped, timing } = options;
  const reason = await Promise.race([stopped, server.joined.then(() => stopped)]).catch((error: unknown) => {
    // The process keeps running, so that `lic status` can show the administrator the reason.
    logger.error('this server is not participating; it keeps running to report the reason', {
      reason: errorMessage(error),
    });
    return stopped;
  });
  logger.info('stopping', { reason });
  const limit = new Promise<'late'>((resolve) => {
    runtime.setTimer(timing.electionTimeoutMaxMs + stopGraceMs, () => resolve('late'), { keepAlive: false });
  });
  const outcome = await Promise.race([server.stop(), limit]);
  if (outcome === 'late') logger.error('the server did not stop in time; exiting anyway');
  return 0;
}
