import { type Connection, type HttpHandler, LicError, type Listener, type Logger, type Runtime } from '@lic/interfaces';
import { writeFamilies } from '@lic/metrics';
import { inSlices } from '@lic/overload';
import type { HttpApiFactory } from '@lic/protocol/api';
import type { HostingSecret } from '@lic/vendor/internal/hosting';
import { startCustomerServer } from '../customer/customer-server.ts';
import type { CustomerServer, CustomerServerOptions } from '../customer/customer-server-contract.ts';
import { ProcessClock, withNow } from '../customer/process-clock.ts';
import { HostedReports, type ReportOptions } from '../reports/hosted-reports.ts';
import type { HostingStorage } from '../storage/hosting-storage.ts';
import { withAdmins } from './admin-pulls.ts';
import { serveConsoles } from './consoles.ts';
import { Gate } from './gate.ts';
import { HostedCustomer, type HostedCustomerParts } from './hosted-customer.ts';
import { HostingCounts, type HostingProblem, hostingFamilies } from './hosting-metrics.ts';
import { maintain } from './maintenance.ts';
import { OfficeLink, type SendPull } from './office-link.ts';
import { OrphanWatch } from './orphan-watch.ts';
import { ProcessLoad } from './process-load.ts';
import { StorageProbe } from './storage-probe.ts';
import { UsageRetention } from './usage-retention.ts';
import type { VendorWork } from './vendor-work.ts';
import { type WakeCause, WakeQueue } from './wake-queue.ts';

type Administer = CustomerServer['administer'];

/** Options of {@link startHosting}. */
export interface HostingOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  /** The caller closes it after {@link Hosting.stop}. */
  readonly storage: HostingStorage;
  readonly secret: HostingSecret;
  readonly sendPull: SendPull;
  /** The product's version, for status. */
  readonly version?: string | undefined;
  /** Default: requests for usage reports fail with `NO_USAGE_RECORD`. */
  readonly reports?: ReportOptions | undefined;
  /** How many days the files of usage records are kept. Default: for ever. */
  readonly usageKeepDays?: number | undefined;
  /** What a usage record may gain in a day, besides the share of its seats, before requests are slowed. Default: 50 MB. */
  readonly usageDailyBytes?: number | undefined;
  /** Origins of the web pages that may call every customer's HTTP API, besides that customer's console. Default: none. */
  readonly origins?: readonly string[] | undefined;
  /** Starts one customer's server. Default: the license server. */
  readonly startServer?: HostedCustomerParts['startServer'];
}

/** The result of a health check. */
export interface HostingHealth {
  /** Whether the process can serve customers. It can while the office is down. */
  readonly ok: boolean;
  readonly problems: readonly HostingProblem[];
}

/** A running hosting process, without its sockets. */
export interface Hosting extends AsyncDisposable {
  /** Takes a new connection. It is the `onConnection` of a listener with TLS. */
  readonly accept: (connection: Connection) => void;
  /** Makes that listener's `onRequest` from the HTTP plug-in. It serves each customer's console under its TLS name. */
  serveConsoles(http: HttpApiFactory): HttpHandler;
  /** Names that listener, so that the clients who wait in it count as the process's load. */
  watch(listener: Pick<Listener, 'longestWaitMs'>): void;
  /** The number of customers that the process has in memory. */
  readonly customersInMemory: number;
  health(): Promise<HostingHealth>;
  /** The metrics in Prometheus's text format. */
  metrics(): Promise<string>;
  /** Carries out the request of a command such as `lic hosting recover`, and returns its result. */
  readonly maintain: (request: unknown) => Promise<unknown>;
  /** Carries out the vendor's admin request on the server of a customer who has been served before. */
  administer(label: string, request: Parameters<Administer>[0]): ReturnType<Administer>;
  /** Closes all connections, and stops all servers. Their sessions stay in the logs. Idempotent. */
  stop(): Promise<void>;
}

/** Starts a hosting process, which runs a customer's license server from its first connection until it is idle. */
export async function startHosting(options: HostingOptions): Promise<Hosting> {
  const { logger, storage, secret, sendPull, version, origins } = options;
  const { sharing } = storage;
  const checkedRuntime = sharing === undefined ? options.runtime : withNow(options.runtime, () => sharing.now());
  const clock = await ProcessClock.open(storage, { runtime: checkedRuntime, logger });
  const { runtime } = clock;
  const reports = options.reports && (await HostedReports.start(options.reports, { runtime, logger }));
  const counts = new HostingCounts();
  const office = new OfficeLink({
    runtime,
    logger,
    counts,
    sendPull: withAdmins(sendPull, { runtime, logger, storage }),
  });
  const probe = new StorageProbe(storage, { runtime, logger });
  const customers = new Map<string, HostedCustomer>();
  const onAsleep = (label: string): void => void customers.delete(label);
  const wakeUps = new WakeQueue(runtime);
  const load = new ProcessLoad({ runtime, customers, wakeUps });
  const silence = { sinceMs: runtime.monotonic() };
  const parts = { silence, runtime, logger, counts, storage, secret, office, version, onAsleep };
  const gate = new Gate({
    runtime,
    secret,
    counts,
    onProved(connection, { id, label, isReturning }) {
      void inTurn(label, isReturning ? 'returningClient' : 'newClient', (customer) => customer.admit(connection, id));
    },
  });
  const adopt = (label: string): Promise<void> => inTurn(label, 'orphan', (customer) => customer.vendor.adopt());
  const orphans = sharing && new OrphanWatch({ runtime, logger, sharing, adopt });
  const keepDays = options.usageKeepDays;
  const retention =
    keepDays === undefined
      ? undefined
      : new UsageRetention({ runtime, logger, counts, storage, keepDays, timeGaps: () => clock.gaps() });
  const dailyUsage = { baseBytes: options.usageDailyBytes, onSlowed: () => void counts.slowedRequests++ };
  let stopped: Promise<void> | undefined;

  function customerOf(label: string): HostedCustomer {
    const customer =
      customers.get(label) ??
      new HostedCustomer(label, {
        ...parts,
        markAtLossMs: clock.markAtLossMs,
        timeGaps: () => clock.gaps(),
        startServer: (serverOptions) => startServer(label, serverOptions),
      });
    customers.set(label, customer);
    return customer;
  }

  /** Runs work immediately for a customer who is awake, and otherwise when its turn to wake has come. */
  function inTurn(label: string, cause: WakeCause, work: (customer: HostedCustomer) => Promise<void>): Promise<void> {
    const task = (): Promise<void> => work(customerOf(label));
    return customers.get(label)?.isAwake === true ? task() : wakeUps.run(label, cause, task);
  }

  async function startServer(label: string, serverOptions: CustomerServerOptions): Promise<CustomerServer> {
    const server = await (options.startServer ?? startCustomerServer)({
      ...serverOptions,
      reports,
      load,
      dailyUsage,
      origins,
      joinRetention: retention && ((deleteOld) => retention.register(label, deleteOld)),
    });
    load.serverStarted(label, server.sessions);
    return server;
  }

  /** A long request of the vendor must wake no server after the others were stopped. */
  function customerUnlessStopped(label: string): VendorWork {
    if (stopped !== undefined) throw new LicError('NOT_READY', 'The hosting process is stopping.');
    return customerOf(label).vendor;
  }

  async function stopAll(): Promise<void> {
    gate.close();
    orphans?.stop();
    retention?.stop();
    office.close();
    wakeUps.flush();
    await Promise.all([...customers.values()].map((customer) => customer.stop()));
    await reports?.close();
    load.stop();
    await clock.close();
  }

  function stop(): Promise<void> {
    stopped ??= stopAll();
    return stopped;
  }

  async function health(): Promise<HostingHealth> {
    if (stopped !== undefined) return { ok: false, problems: ['stopping'] };
    // A process on a shared storage writes each second anyway.
    const probed = sharing === undefined ? await probe.test() : undefined;
    const ok = sharing?.isHealthy ?? probed !== 'failed';
    const problems: HostingProblem[] = [...(sharing?.problems ?? [])];
    if (probed === 'failed') problems.push('storage');
    if (probed === 'full') problems.push('storageFull');
    if (office.isFailing) problems.push('office');
    if (clock.pendingLeapMs !== null || clock.behindMs !== null) problems.push('clock');
    return { ok, problems };
  }

  async function metrics(): Promise<string> {
    const { problems } = await health();
    const figures = { counts, problems, awake: 0, connections: 0, sessions: 0 };
    for (const customer of customers.values()) {
      if (customer.isAwake) figures.awake++;
      figures.connections += customer.connections;
      figures.sessions += customer.sessions;
    }
    return inSlices(runtime, writeFamilies(hostingFamilies, figures));
  }

  return {
    accept: (connection) => gate.accept(connection),
    serveConsoles: (http) =>
      serveConsoles(http, {
        runtime,
        logger,
        origins,
        isStopping: () => stopped !== undefined,
        customerOf,
        inTurn: (label, work) => inTurn(label, 'newClient', work),
      }),
    watch: (listener) => load.watch(listener),
    get customersInMemory() {
      return customers.size;
    },
    maintain: (request) =>
      maintain(
        { runtime: options.runtime, logger, storage, secret, office, clock, customerOf: customerUnlessStopped },
        request,
      ),
    administer: (label, request) => customerUnlessStopped(label).withServer((server) => server.administer(request)),
    health,
    metrics,
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
