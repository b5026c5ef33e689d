import { type HostingSecret, hostedIdentityOf } from '@lic/core/internal';
import { errorMessage, type Logger, type Timer } from '@lic/interfaces';
import { KeyedCounter, SerialQueue } from '@lic/overload';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import type { CustomerStorage, Tenure } from '../storage/hosting-storage.ts';
import { CustomerPulls } from './customer-pulls.ts';
import { admits, type CustomerRecord } from './customer-record.ts';
import type { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';
import type { OfficeLink } from './office-link.ts';
import { type Refusal, refuse } from './refusals.ts';
import { type Opened, ServerRunner, type ServerRunnerParts } from './server-runner.ts';

/** What all customers of a process share. */
export interface HostedCustomerParts extends ServerRunnerParts {
  readonly secret: HostingSecret;
  readonly office: OfficeLink;
  /** Called when the customer holds nothing any more. The object must get no further connection. */
  readonly onAsleep: (label: string) => void;
}

/** One customer, from a proved connection until it sleeps again. It admits clients, and decides when the server runs. */
export class HostedCustomer {
  readonly #label: string;
  readonly #parts: HostedCustomerParts;
  readonly #logger: Logger;
  /** Starts, stops and changes of the license run one after the other, so that two servers never share the log. */
  readonly #lifecycle = new SerialQueue();
  readonly #runner: ServerRunner;
  /** The connections that the server has, with their access ids. */
  readonly #served = new Map<HeldConnection, string>();
  /** Connections that wait for a pull or a start. They count by id, so that a replaced key can't crowd out a valid one. */
  readonly #waiting = new KeyedCounter();
  #waitingCount = 0;
  #opened: Opened | undefined;
  #sleepTimer: Timer | undefined;

  constructor(label: string, parts: HostedCustomerParts) {
    this.#label = label;
    this.#parts = parts;
    this.#logger = parts.logger.child({ customer: label });
    const owner = { label, logger: this.#logger, lifecycle: this.#lifecycle, onIdle: () => this.#sleepLater() };
    this.#runner = new ServerRunner(owner, parts);
  }

  get isAwake(): boolean {
    return this.#runner.server !== undefined;
  }

  get connections(): number {
    return this.#served.size;
  }

  get sessions(): number {
    return this.#runner.server?.sessions ?? 0;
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
      if (opened === undefined || this.#runner.server !== undefined) return;
      // The answer may install a license, which runs in this queue, so only the bounded wait is safe here.
      await opened.pulls.pull('routine').endedOrOverdue;
      const refusal = await this.#runner.start(opened);
      if (refusal === 'office' && opened.pulls.record.sale?.hasEnded === true) await this.#abandonSessions();
    });
  }

  /** An ended sale gets no file for the present secret, so no server can free its seats, and nobody waits for them. */
  async #abandonSessions(): Promise<void> {
    try {
      await this.#runner.withTenure((tenure) => tenure.release(false));
    } catch (error) {
      this.#logger.debug('an ended customer stays an orphan for now', { why: errorMessage(error) });
    }
  }

  /** Stops the server for good. Its sessions stay in the log. */
  async stop(): Promise<void> {
    this.#runner.retire();
    this.#sleepTimer?.cancel();
    await this.#lifecycle.run(() => this.#runner.stop());
    await this.#opened?.pulls.settled();
  }

  /** Runs the vendor's work while the server is stopped. Afterwards even a failed server may start at once. */
  whileStopped<Result>(work: (storage: CustomerStorage) => Promise<Result>): Promise<Result> {
    return this.#withTenure((tenure) => work(tenure.storage).finally(() => tenure.release(undefined)));
  }

  /** Runs the vendor's work on the server, which wakes for it. */
  async withServer<Result>(work: (server: CustomerServer) => Promise<Result>): Promise<Result> {
    const pulls = (await this.#forVendor(() => this.#open()))?.pulls;
    if (pulls?.hasForeignFile === true) await pulls.pull('routine').ended;
    return this.#forVendor(async () => {
      return work(await this.#runner.requireServer(await this.#open()));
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

  #withTenure<Result>(work: (tenure: Tenure) => Promise<Result>): Promise<Result> {
    return this.#forVendor(() => this.#runner.withTenure(work));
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
    if (this.#runner.server === undefined && this.#parts.storage.sharing?.isReady === false) return 'unready';
    const opened = this.#opened ?? (await this.#lifecycle.run(() => this.#open()));
    if (opened === undefined) return this.#runner.isRetired ? 'stopping' : 'failed';
    const { pulls } = opened;

    if (pulls.record.sale === undefined) await pulls.pull('routine').ended;
    // An id that the record lacks may belong to a new key or a renewed sale, which only the office knows.
    else if (!admits(pulls.record, accessId)) await pulls.pull('access').ended;
    else if (this.#runner.server !== undefined) return undefined;
    // After the hosting secret was replaced, the stored file is of no use while the office is slow.
    else if (pulls.hasForeignFile) await pulls.pull('routine').ended;
    else await pulls.pull('routine').endedOrOverdue;

    const { sale } = pulls.record;
    if (sale === undefined) return 'office';
    if (!admits(pulls.record, accessId)) return 'access';
    if (sale.license === undefined) return 'office';
    return this.#lifecycle.run(() => this.#runner.start(opened));
  }

  /** Checks everything again without waiting, because an answer or a failure may have come during the start. */
  #serve(connection: HeldConnection, accessId: string): Refusal | undefined {
    if (this.#runner.isRetired) return 'stopping';
    if (this.#opened === undefined || !admits(this.#opened.pulls.record, accessId)) return 'access';
    if (this.#runner.server === undefined) return 'failed';
    if (this.#served.size >= hostingLimits.connectionsPerCustomerMax) return 'connections';
    if (!connection.isOpen) return undefined;
    this.#served.set(connection, accessId);
    connection.onClose(() => this.#served.delete(connection));
    this.#runner.server.accept(connection);
    return undefined;
  }

  async #open(): Promise<Opened | undefined> {
    if (this.#opened !== undefined || !this.#runner.mayStart) return this.#opened;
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
      this.#runner.noteFailure('storage', error);
    }
    return this.#opened;
  }

  /** Closes the connections that the record no longer admits, and installs its license file. */
  async #enforceRecord(): Promise<void> {
    const opened = this.#opened;
    if (opened === undefined) return;
    for (const [connection, accessId] of this.#served) if (!admits(opened.pulls.record, accessId)) connection.close();
    await this.#lifecycle.run(() => this.#runner.installLicense(opened));
  }

  #sleepLater(): void {
    if (this.#runner.isRetired) return;
    this.#sleepTimer?.cancel();
    this.#sleepTimer = this.#parts.runtime.setTimer(hostingLimits.restMs, () => {
      this.#sleepTimer = undefined;
      void this.#lifecycle.run(() => this.#sleepIfIdle());
    });
  }

  /** Each reason to stay awake ends with a call of `#sleepLater`. */
  get #isIdle(): boolean {
    return this.#waitingCount === 0 && this.#sleepTimer === undefined && this.#runner.server?.isIdle !== false;
  }

  async #sleepIfIdle(): Promise<void> {
    if (!this.#isIdle) return;
    await this.#runner.stop();
    // A connection that has come during the stop waits in the queue, and wakes a new server.
    if (!this.#isIdle || this.#runner.isRetired) return;
    if (this.#opened?.pulls.isAtRest === false) return this.#sleepLater();
    this.#runner.retire();
    this.#parts.onAsleep(this.#label);
  }
}
