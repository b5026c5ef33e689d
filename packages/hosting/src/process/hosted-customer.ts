import { type HostingSecret, hostedIdentityOf } from '@lic/core/internal';
import { errorMessage, type Logger, type Timer } from '@lic/interfaces';
import { KeyedCounter, SerialQueue } from '@lic/overload';
import type { CustomerServer } from '../customer/customer-server-contract.ts';
import type { CustomerStorage, Tenure } from '../storage/hosting-storage.ts';
import { AdministratorCheck } from './administrator-check.ts';
import { CustomerPulls, recordName } from './customer-pulls.ts';
import { admits, type CustomerRecord, encodeRecord, hasConsole, hasMovedOut, remainsOf } from './customer-record.ts';
import type { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';
import { MoveWatch } from './move-watch.ts';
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
  readonly #administrators: AdministratorCheck;
  readonly #move: MoveWatch;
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
    this.#administrators = new AdministratorCheck(label, parts);
    this.#move = new MoveWatch({ runtime: parts.runtime, logger: this.#logger, runner: this.#runner });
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
    const isAdmitted = (record: CustomerRecord): boolean => admits(record, accessId);
    const refusal = isCrowded
      ? 'connections'
      : ((await this.#prepare(isAdmitted)) ?? this.#serve(connection, accessId));
    if (refusal !== undefined) refuse(connection, refusal);
    this.#parts.counts.connections.add(refusal ?? 'served', 1);
    this.#waiting.add(accessId, -1);
    this.#waitingCount--;
    // The machines of a replaced key may try for ever, and must not keep the server awake.
    if (refusal !== 'access' || this.#sleepTimer === undefined) this.#sleepLater();
  }

  /**
   * Whether the holder of this key may wake the server, whose ledger then decides. The check itself wakes none, and
   * stores nothing for a stranger. Throws the errors of the storage.
   */
  async isAdministrator(publicKey: string): Promise<boolean> {
    if (this.#runner.server?.isAdministrator(publicKey) === true) return true;
    // A stranger must not keep the server awake, so the check neither counts as waiting nor restarts the timer.
    if (this.#sleepTimer === undefined) this.#sleepLater();
    const source = await this.#administrators.sourceOf(publicKey);
    if (source === undefined || this.#runner.isRetired) return false;
    const pulls = (await this.#forVendor(() => this.#open()))?.pulls;
    // Support may have replaced a stored key since the last pull, and a new key must get into the record.
    await (source === 'storage' ? pulls?.pull('routine').endedOrOverdue : pulls?.refresh());
    return this.#runner.server?.isAdministrator(publicKey) ?? (await this.#administrators.isStored(publicKey));
  }

  /** Wakes the server without a connection, so that it frees the seats of clients that are gone. Never rejects. */
  adopt(): Promise<void> {
    return this.#forVendor(async () => {
      const opened = await this.#open();
      if (opened === undefined || this.#runner.server !== undefined) return;
      // The answer may install a license, which runs in this queue, so only the bounded wait is safe here.
      await opened.pulls.pull('routine').endedOrOverdue;
      const refusal = await this.#runner.start(opened);
      const { record } = opened.pulls;
      if (hasMovedOut(record) || (refusal === 'office' && record.sale?.hasEnded === true))
        await this.#abandonSessions();
    });
  }

  /** No server can free the seats of a customer who has moved out, or whose ended sale has no file for this secret. */
  async #abandonSessions(): Promise<void> {
    try {
      await this.#runner.withTenure((tenure) => tenure.release(false));
    } catch (error) {
      this.#logger.debug('an ended customer stays an orphan for now', { why: errorMessage(error) });
    }
  }

  /** Whether the sale lets administrators use the console now. */
  get hasConsole(): boolean {
    return this.#opened !== undefined && hasConsole(this.#opened.pulls.record);
  }

  /** Wakes the server for an administrator's HTTP request, or says why not. Never rejects. */
  async wakeForConsole(): Promise<CustomerServer | Refusal> {
    this.#waitingCount++;
    const refusal = await this.#prepare(hasConsole);
    this.#waitingCount--;
    // A page whose sale has ended may ask for ever, and must not keep the server awake.
    if (refusal !== 'access' || this.#sleepTimer === undefined) this.#sleepLater();
    if (refusal !== undefined) return refusal;
    // An answer of the office may have come during the start.
    if (!this.hasConsole) return 'access';
    if (this.#runner.isRetired || this.#runner.isOutdated) return 'stopping';
    return this.#runner.server ?? 'failed';
  }

  /** Stops the server for good. Its sessions stay in the log. */
  async stop(): Promise<void> {
    this.#runner.retire();
    this.#move.stop();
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
    if (pulls !== undefined && (pulls.hasForeignFile || pulls.isFromBeforeLoss)) await pulls.pull('routine').ended;
    return this.#forVendor(async () => {
      return work(await this.#runner.requireServer(await this.#open()));
    });
  }

  /** Asks the office for the sale now. Undefined if it gives no answer, or an outdated one. */
  async pullSale(): Promise<CustomerRecord['sale']> {
    const opened = await this.#forVendor(() => this.#open());
    return (await opened?.pulls.refresh()) === true ? opened?.pulls.record.sale : undefined;
  }

  /** Makes the next start of the server wait for an answer of the office. */
  async distrustRecord(): Promise<void> {
    await (await this.#forVendor(() => this.#open()))?.pulls.distrust();
  }

  /** Removes the customer's data. The record in memory goes too, or its next change would store all of it again. */
  erase(): Promise<void> {
    return this.#withTenure(async (tenure) => {
      const remains = this.#opened && remainsOf(this.#opened.pulls.record);
      this.#opened = undefined;
      this.#move.stop();
      try {
        await tenure.storage.erase();
        if (remains !== undefined) await tenure.storage.write(recordName, encodeRecord(remains));
      } finally {
        // No process must wake the customer later for the sake of its sessions.
        await tenure.release(false);
      }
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

  /** Wakes the server if the record admits the caller. Returns a refusal if it does not, or if the office is needed. */
  async #prepare(isAdmitted: (record: CustomerRecord) => boolean): Promise<Refusal | undefined> {
    if (this.#runner.server === undefined && this.#parts.storage.sharing?.isReady === false) return 'unready';
    const opened = this.#opened ?? (await this.#lifecycle.run(() => this.#open()));
    if (opened === undefined) return this.#runner.isRetired ? 'stopping' : 'failed';
    const { pulls } = opened;

    if (pulls.record.sale === undefined) await pulls.pull('routine').ended;
    // An id that the record lacks may belong to a new key or a renewed sale, which only the office knows.
    else if (!isAdmitted(pulls.record)) await pulls.pull('access').ended;
    else if (this.#runner.server !== undefined && !this.#runner.isOutdated) return undefined;
    // After the hosting secret was replaced or the storage restored, the record is of no use while the office is slow.
    else if (pulls.hasForeignFile || pulls.isFromBeforeLoss) await pulls.pull('routine').ended;
    else await pulls.pull('routine').endedOrOverdue;

    const { sale } = pulls.record;
    if (sale === undefined) return 'office';
    if (!isAdmitted(pulls.record)) return 'access';
    if (sale.license === undefined) return 'office';
    return this.#lifecycle.run(async () => {
      await this.#move.enforce(pulls);
      return this.#runner.start(opened);
    });
  }

  /** Checks everything again without waiting, because an answer or a failure may have come during the start. */
  #serve(connection: HeldConnection, accessId: string): Refusal | undefined {
    if (this.#runner.isRetired) return 'stopping';
    if (this.#opened === undefined || !admits(this.#opened.pulls.record, accessId)) return 'access';
    if (this.#runner.isOutdated) return 'stopping';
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
        closedFor: () => this.#move.closedFor,
        figures: () => this.#runner.server?.figures(),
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
    await this.#lifecycle.run(() => this.#move.enforce(opened.pulls));
    await this.#lifecycle.run(() => this.#runner.installLicense(opened));
    await this.#lifecycle.run(() => this.#runner.installAdminKey(opened));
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
    const pulls = this.#opened?.pulls;
    const figures = this.#runner.server?.figures();
    if (figures !== undefined) pulls?.leaveFigures(figures);
    await this.#runner.stop();
    // A connection that has come during the stop waits in the queue, and wakes a new server.
    if (!this.#isIdle || this.#runner.isRetired) return;
    // The office wakes no server for its figures, so it gets them now, or as soon as the limits allow a pull.
    if (pulls?.hasFiguresLeft === true) pulls.pull('routine');
    if (pulls?.hasFiguresLeft === true || !this.#administrators.isAtRest) return this.#sleepLater();
    if (this.#opened?.pulls.isAtRest === false || this.#move.isWatching) return this.#sleepLater();
    this.#runner.retire();
    this.#parts.onAsleep(this.#label);
  }
}
