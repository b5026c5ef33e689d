import { type HostingSecret, hostedIdentityOf } from '@lic/core/internal';
import { errorMessage, LicError, type Logger, type Runtime, type Timer } from '@lic/interfaces';
import { KeyedCounter, SerialQueue } from '@lic/overload';
import type { CustomerServer, CustomerServerOptions } from '../customer/customer-server-contract.ts';
import type { CustomerStorage, HostingStorage, TakeRefusal, Tenure } from '../storage/hosting-storage.ts';
import { CustomerPulls } from './customer-pulls.ts';
import { admits, type CustomerRecord } from './customer-record.ts';
import type { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { HostingCounts } from './hosting-metrics.ts';
import type { OfficeLink } from './office-link.ts';
import { type Refusal, refuse } from './refusals.ts';
import { markServed, noticeRemoval } from './served-mark.ts';

/** What all customers of a process share. */
export interface HostedCustomerParts {
  /** Its `now` is license time. */
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly counts: HostingCounts;
  readonly storage: HostingStorage;
  readonly secret: HostingSecret;
  readonly office: OfficeLink;
  readonly version: string | undefined;
  /** When the process began, or last stopped any server that had sessions, in monotonic ms. */
  readonly silence: { sinceMs: number };
  /** The process clock's `markAtLossMs`. */
  readonly markAtLossMs: number;
  readonly startServer: (options: CustomerServerOptions) => Promise<CustomerServer>;
  /** Called when the customer holds nothing any more. The object must get no further connection. */
  readonly onAsleep: (label: string) => void;
}

/** What is read once, at the first proved connection. */
interface Opened {
  readonly identity: CustomerServerOptions['identity'];
  readonly pulls: CustomerPulls;
}

interface Running {
  readonly server: CustomerServer;
  readonly tenure: Tenure;
  /** The number of the license file in force. */
  file: number;
}

type StartRefusal = TakeRefusal | 'office';

/** Why a server does not start, for the vendor. */
const startRefusalTexts: Record<StartRefusal, string> = {
  elsewhere: 'Another process has just taken it.',
  unready: "See the process's health check.",
  office: 'Its license file belongs to another generation of the hosting secret, and the office has sent no new one.',
};

/** One customer, from a proved connection until it sleeps again. It wakes and stops the server, and admits clients. */
export class HostedCustomer {
  readonly #label: string;
  readonly #parts: HostedCustomerParts;
  readonly #logger: Logger;
  /** Starts, stops and changes of the license run one after the other, so that two servers never share the log. */
  readonly #lifecycle = new SerialQueue();
  /** The connections that the server has, with their access ids. */
  readonly #served = new Map<HeldConnection, string>();
  /** Connections that wait for a pull or a start. They count by id, so that a replaced key can't crowd out a valid one. */
  readonly #waiting = new KeyedCounter();
  #waitingCount = 0;
  #opened: Opened | undefined;
  #running: Running | undefined;
  #retryAtMs = Number.NEGATIVE_INFINITY;
  #sleepTimer: Timer | undefined;
  #isStopped = false;
  /** Whether a start was tried since the record was first read. */
  #hasTriedStart = false;

  constructor(label: string, parts: HostedCustomerParts) {
    this.#label = label;
    this.#parts = parts;
    this.#logger = parts.logger.child({ customer: label });
  }

  get isAwake(): boolean {
    return this.#running !== undefined;
  }

  get connections(): number {
    return this.#served.size;
  }

  get sessions(): number {
    return this.#running?.server.sessions ?? 0;
  }

  /** Hands the connection to the server, or refuses it. Never rejects. */
  async admit(connection: HeldConnection, accessId: string): Promise<void> {
    this.#waiting.add(accessId, 1);
    this.#waitingCount++;
    const isCrowded = this.#waiting.get(accessId) > hostingLimits.connectionsPerCustomerMax;
    const refusal = isCrowded ? 'connections' : ((await this.#prepare(accessId)) ?? this.#serve(connection, accessId));
    if (refusal !== undefined) refuse(connection, refusal);
    this.#parts.counts.connections.add(refusal ?? 'served', 1);
    this.#waiting.add(accessId, -1);
    this.#waitingCount--;
    // The machines of a replaced key may try for ever, and must not keep the server awake.
    if (refusal !== 'access' || this.#sleepTimer === undefined) this.#sleepLater();
  }

  /** Wakes the server without a connection, so that it frees the seats of clients that are gone. Never rejects. */
  adopt(): Promise<void> {
    return this.#forVendor(async () => {
      const opened = await this.#open();
      if (opened === undefined || this.#running !== undefined) return;
      // The answer may install a license, which runs in this queue, so only the bounded wait is safe here.
      await opened.pulls.pull('routine').endedOrOverdue;
      await this.#startServer(opened);
    });
  }

  /** Stops the server for good. Its sessions stay in the log. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#sleepTimer?.cancel();
    await this.#lifecycle.run(() => this.#stopServer());
    await this.#opened?.pulls.settled();
  }

  /** Runs the vendor's work while the server is stopped. Afterwards even a failed server may start at once. */
  whileStopped<Result>(work: (storage: CustomerStorage) => Promise<Result>): Promise<Result> {
    return this.#withTenure((tenure) => work(tenure.storage).finally(() => tenure.release(undefined)));
  }

  /** `work` releases the tenure. */
  #withTenure<Result>(work: (tenure: Tenure) => Promise<Result>): Promise<Result> {
    return this.#forVendor(async () => {
      await this.#stopServer();
      const tenure = await this.#take();
      if (typeof tenure === 'string') throw this.#notTaken(tenure);
      const result = await work(tenure);
      this.#retryAtMs = Number.NEGATIVE_INFINITY;
      return result;
    });
  }

  /** Runs the vendor's work on the server, which wakes for it. */
  async withServer<Result>(work: (server: CustomerServer) => Promise<Result>): Promise<Result> {
    const pulls = (await this.#forVendor(() => this.#open()))?.pulls;
    if (pulls?.hasForeignFile === true) await pulls.pull('routine').ended;
    return this.#forVendor(async () => {
      const opened = await this.#open();
      const refusal = opened && (await this.#startServer(opened));
      if (refusal !== undefined) throw this.#notTaken(refusal);
      if (this.#running === undefined)
        throw new LicError('NOT_READY', `The server of ${this.#label} can't start. The process's log says why.`);
      return work(this.#running.server);
    });
  }

  /** Asks the office for the sale now. Undefined if it gives no answer, or an outdated one. */
  async pullSale(): Promise<CustomerRecord['sale']> {
    const opened = await this.#forVendor(() => this.#open());
    return (await opened?.pulls.refresh()) === true ? opened?.pulls.record.sale : undefined;
  }

  /** Removes the customer's data. The record in memory goes too, or its next change would store all of it again. */
  erase(): Promise<void> {
    return this.#withTenure((tenure) => {
      this.#opened = undefined;
      // No process must wake the customer later for the sake of its sessions.
      return tenure.storage.erase().finally(() => tenure.release(false));
    });
  }

  #notTaken(refusal: StartRefusal): LicError {
    const why = startRefusalTexts[refusal];
    return new LicError('NOT_READY', `The process can't take the customer ${this.#label} now. ${why}`, {
      retryable: true,
    });
  }

  async #forVendor<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#waitingCount++;
    try {
      return await this.#lifecycle.run(work);
    } finally {
      this.#waitingCount--;
      this.#sleepLater();
    }
  }

  /** Wakes the server if the id is valid. Returns a refusal if the id is not, or if the office is needed. */
  async #prepare(accessId: string): Promise<Refusal | undefined> {
    if (this.#running === undefined && this.#parts.storage.sharing?.isReady === false) return 'unready';
    const opened = this.#opened ?? (await this.#lifecycle.run(() => this.#open()));
    if (opened === undefined) return this.#isStopped ? 'stopping' : 'failed';
    const { pulls } = opened;

    if (pulls.record.sale === undefined) await pulls.pull('routine').ended;
    // An id that the record lacks may belong to a new key or a renewed sale, which only the office knows.
    else if (!admits(pulls.record, accessId)) await pulls.pull('access').ended;
    else if (this.#running !== undefined) return undefined;
    // After the hosting secret was replaced, the stored file is of no use while the office is slow.
    else if (pulls.hasForeignFile) await pulls.pull('routine').ended;
    else await pulls.pull('routine').endedOrOverdue;

    const { sale } = pulls.record;
    if (sale === undefined) return 'office';
    if (!admits(pulls.record, accessId)) return 'access';
    if (sale.license === undefined) return 'office';
    return this.#lifecycle.run(() => this.#startServer(opened));
  }

  /** Checks everything again without waiting, because an answer or a failure may have come during the start. */
  #serve(connection: HeldConnection, accessId: string): Refusal | undefined {
    if (this.#isStopped) return 'stopping';
    if (this.#opened === undefined || !admits(this.#opened.pulls.record, accessId)) return 'access';
    if (this.#running === undefined) return 'failed';
    if (this.#served.size >= hostingLimits.connectionsPerCustomerMax) return 'connections';
    if (!connection.isOpen) return undefined;
    this.#served.set(connection, accessId);
    connection.onClose(() => this.#served.delete(connection));
    this.#running.server.accept(connection);
    return undefined;
  }

  get #mayStart(): boolean {
    return !this.#isStopped && this.#parts.runtime.monotonic() >= this.#retryAtMs;
  }

  async #open(): Promise<Opened | undefined> {
    if (this.#opened !== undefined || !this.#mayStart) return this.#opened;
    const { runtime, counts, office, secret } = this.#parts;
    try {
      const storage = this.#parts.storage.customer(this.#label);
      const identity = await hostedIdentityOf(secret, this.#label);
      const pulls = await CustomerPulls.open({
        runtime,
        counts,
        office,
        storage,
        logger: this.#logger,
        lossNoticedAtMs: () => this.#parts.storage.lossNoticedAtMs,
        label: this.#label,
        identity: identity.publicKey,
        onAnswer: () => this.#enforceRecord(),
      });
      this.#opened = { identity, pulls };
    } catch (error) {
      this.#noteFailure('storage', error);
    }
    return this.#opened;
  }

  #take(): Promise<Tenure | TakeRefusal> {
    return this.#parts.storage.take(this.#label, {
      holdMs: () => this.#running?.server.longestHoldMs,
      onEnded: () => void this.#lifecycle.run(() => this.#stopIfDeposed()),
    });
  }

  /** Takes the customer, and starts its server. A failure is noted, and leaves the server stopped. */
  async #startServer(opened: Opened): Promise<StartRefusal | undefined> {
    const { pulls } = opened;
    if (this.#running !== undefined || !this.#mayStart || pulls.record.sale?.license === undefined) return undefined;
    const { runtime, storage, counts } = this.#parts;
    // A process with the old secret must not take a customer back from one with the new secret, which has deposed it.
    // If this read fails, the one after the takeover decides.
    if (storage.sharing !== undefined && this.#hasTriedStart) await pulls.reread().catch(() => {});
    this.#hasTriedStart = true;
    if (pulls.hasForeignFile) return 'office';
    const tenure = await this.#take().catch((error: unknown): TakeRefusal => {
      this.#logger.warn('a customer could not be taken', { why: errorMessage(error) });
      return 'unready';
    });
    if (typeof tenure === 'string') return tenure;

    let running: Running | undefined;
    try {
      if (storage.sharing !== undefined) await pulls.reread();
      if (pulls.hasForeignFile) {
        await tenure.release(undefined);
        return 'office';
      }
      await noticeRemoval(storage, { label: this.#label, tenure, nowMs: runtime.now() });
      running = await this.#run(opened, tenure);
      // Until the first connection nothing is granted, so a crash before this write may use the claim again.
      await pulls.spendFirstStart();
      await markServed(storage, this.#label);
    } catch (error) {
      const isDeposed = tenure.hasEnded;
      if (!isDeposed) this.#noteFailure('server', error);
      await this.#stopOrNote(running?.server);
      await tenure.release(undefined);
      return isDeposed ? 'unready' : undefined;
    }
    this.#running = running;
    counts.wakeUps++;
    pulls.startPeriodic();
    return undefined;
  }

  async #run({ identity, pulls }: Opened, tenure: Tenure): Promise<Running> {
    const { runtime, storage, silence, version, startServer } = this.#parts;
    const { sale, start } = pulls.record;
    if (sale?.license === undefined) throw new LicError('NOT_READY', 'The storage has no license of the customer.');
    const { lossNoticedAtMs, lossAgeMs, ledgerVersionMax } = tenure;
    const server = await startServer({
      runtime,
      identity,
      version,
      lossNoticedAtMs,
      ledgerVersionMax,
      storage: tenure.storage,
      logger: this.#logger,
      vendorKeys: sale.vendorKeys,
      license: sale.license.text,
      isFirstStart: start?.isConfirmed === true && start.lossNoticedAtMs === lossNoticedAtMs,
      // A shared storage has dated the loss by a clock that is not this machine's.
      markAtLossMs: lossAgeMs === undefined ? this.#parts.markAtLossMs : runtime.now() - lossAgeMs,
      // In a shared storage, another process may have confirmed a heartbeat just before the takeover.
      silentSinceMs: storage.sharing === undefined ? silence.sinceMs : undefined,
      beforeDenial: () => pulls.pull('denial').endedOrOverdue,
      onIdle: () => this.#sleepLater(),
      onFailed: (error) => void this.#lifecycle.run(() => this.#stopIfFailed(tenure, error)),
    });
    return { server, tenure, file: sale.license.file };
  }

  /** Closing the connections makes the clients look for the process that has the customer now. */
  async #stopIfDeposed(): Promise<void> {
    if (this.#running?.tenure.hasEnded !== true) return;
    this.#parts.counts.depositions++;
    await this.#stopServer();
    this.#sleepLater();
  }

  async #stopIfFailed(tenure: Tenure, error: unknown): Promise<void> {
    if (this.#running?.tenure !== tenure || tenure.hasEnded) return;
    this.#noteFailure('server', error);
    await this.#stopServer();
    this.#sleepLater();
  }

  async #stopServer(): Promise<void> {
    const running = this.#running;
    if (running === undefined) return;
    this.#running = undefined;
    this.#opened?.pulls.stopPeriodic();
    // A server that is not idle may have a first request in flight, whose session its ledger does not show yet.
    const mayHaveSessions = !running.server.isIdle;
    await this.#stopOrNote(running.server);
    await running.tenure.release(mayHaveSessions);
    if (running.server.sessions > 0) this.#parts.silence.sinceMs = this.#parts.runtime.monotonic();
  }

  /** Never rejects, because a rejection that nobody awaits would end the process for all customers. */
  async #stopOrNote(server: CustomerServer | undefined): Promise<void> {
    try {
      await server?.stop();
    } catch (error) {
      this.#noteFailure('server', error);
    }
  }

  #noteFailure(kind: 'storage' | 'server', error: unknown): void {
    this.#retryAtMs = this.#parts.runtime.monotonic() + hostingLimits.restMs;
    this.#parts.counts.failures.add(kind, 1);
    this.#logger.error("a customer's server can't run", { err: error });
  }

  /** Closes the connections that the record no longer admits, and installs its license file. */
  async #enforceRecord(): Promise<void> {
    const opened = this.#opened;
    if (opened === undefined) return;
    for (const [connection, accessId] of this.#served) if (!admits(opened.pulls.record, accessId)) connection.close();
    await this.#lifecycle.run(() => this.#installLicense(opened));
  }

  async #installLicense(opened: Opened): Promise<void> {
    const running = this.#running;
    const { sale } = opened.pulls.record;
    if (running === undefined || sale?.license === undefined || sale.license.file <= running.file) return;
    try {
      await running.server.installLicense(sale.license.text, sale.vendorKeys);
      running.file = sale.license.file;
    } catch (error) {
      this.#parts.counts.failures.add('license', 1);
      this.#logger.error('a license file could not be installed; the next pull tries again', { err: error });
    }
  }

  #sleepLater(): void {
    if (this.#isStopped) return;
    this.#sleepTimer?.cancel();
    this.#sleepTimer = this.#parts.runtime.setTimer(hostingLimits.restMs, () => {
      this.#sleepTimer = undefined;
      void this.#lifecycle.run(() => this.#sleepIfIdle());
    });
  }

  /** Each reason to stay awake ends with a call of `#sleepLater`. */
  get #isIdle(): boolean {
    return this.#waitingCount === 0 && this.#sleepTimer === undefined && this.#running?.server.isIdle !== false;
  }

  async #sleepIfIdle(): Promise<void> {
    if (!this.#isIdle) return;
    await this.#stopServer();
    // A connection that has come during the stop waits in the queue, and wakes a new server.
    if (!this.#isIdle || this.#isStopped) return;
    if (this.#opened?.pulls.isAtRest === false) return this.#sleepLater();
    this.#isStopped = true;
    this.#parts.onAsleep(this.#label);
  }
}
