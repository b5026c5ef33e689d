import type { LicError, Logger, Timer } from '@lic/interfaces';
import { KeyedCounter } from '@lic/overload';
import { SerialQueue } from '@lic/runtime/internal/async';
import { type HostingPullAnswer, hostedIdentityOf, publicKeyOfAccessId } from '@lic/vendor/internal/hosting';
import { roomLimits } from '../customer/client-room.ts';
import type { CustomerServer, KeyValidity } from '../customer/customer-server-contract.ts';
import { AdministratorCheck } from './administrator-check.ts';
import { CustomerPulls } from './customer-pulls.ts';
import type { Caller } from './customer-state.ts';
import { EndedKeys } from './ended-keys.ts';
import type { HeldConnection } from './held-connection.ts';
import { hostingLimits } from './hosting-limits.ts';
import { MoveWatch } from './move-watch.ts';
import type { OfficeLink } from './office-link.ts';
import { PersonalKeyCheck } from './personal-key-check.ts';
import { type Refusal, refusalError, refuse } from './refusals.ts';
import { seatsClosedError } from './seats-closed.ts';
import { type Opened, ServerRunner, type ServerRunnerParts } from './server-runner.ts';
import { StateMachine } from './state-machine.ts';
import { VendorWork } from './vendor-work.ts';

/** What all customers of a process share. */
export interface HostedCustomerParts extends ServerRunnerParts {
  readonly office: OfficeLink;
  /** Called when the customer holds nothing any more. The object must get no further connection. */
  readonly onAsleep: (label: string) => void;
}

/** One customer, from a proved connection until it sleeps again. It carries out the verdicts of `decideService`. */
export class HostedCustomer {
  readonly vendor: VendorWork;
  readonly #label: string;
  readonly #parts: HostedCustomerParts;
  readonly #logger: Logger;
  /** Starts, stops and changes of the license run one after the other, so that two servers never share the log. */
  readonly #lifecycle = new SerialQueue();
  readonly #state: StateMachine;
  readonly #runner: ServerRunner;
  readonly #administrators: AdministratorCheck;
  readonly #personalKeys: PersonalKeyCheck;
  readonly #endedKeys: EndedKeys;
  readonly #move: MoveWatch;
  /** The connections that the server has. */
  readonly #served = new Map<HeldConnection, Caller>();
  /** Connections that wait for a pull or a start. They count by id, so that a replaced key can't crowd out a valid one. */
  readonly #waiting = new KeyedCounter();
  #waitingCount = 0;
  #opened: Opened | undefined;
  #sleepTimer: Timer | undefined;

  constructor(label: string, parts: HostedCustomerParts) {
    this.#label = label;
    this.#parts = parts;
    this.#logger = parts.logger.child({ customer: label });
    const state = new StateMachine(parts);
    this.#state = state;
    const owner = { label, state, logger: this.#logger, lifecycle: this.#lifecycle, onIdle: () => this.#sleepLater() };
    this.#runner = new ServerRunner(owner, parts);
    this.#administrators = new AdministratorCheck(label, parts);
    this.#personalKeys = new PersonalKeyCheck(label, parts);
    this.#endedKeys = new EndedKeys(parts.runtime);
    this.#move = new MoveWatch({ runtime: parts.runtime, logger: this.#logger, state, runner: this.#runner });
    this.vendor = new VendorWork({
      state,
      logger: this.#logger,
      runner: this.#runner,
      move: this.#move,
      open: () => this.#open(),
      inTurn: (work) => this.#inTurn(work),
    });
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
    const caller = callerOf(connection, accessId);
    this.#waiting.add(accessId, 1);
    const isCrowded = this.#waiting.get(accessId) > hostingLimits.waitingConnectionsMax;
    const refusal = isCrowded ? 'connections' : await this.#wakeAndServe(connection, caller);
    if (refusal !== undefined) refuse(connection, refusal);
    this.#parts.counts.connections.add(refusal ?? 'served', 1);
    this.#waiting.add(accessId, -1);
    // The machines of a replaced or ended key may try for ever, and must not keep the server awake.
    const isInVain = refusal === 'access' || (caller.kind === 'person' && this.#validityOf(caller) !== 'valid');
    if (!isInVain || this.#sleepTimer === undefined) this.#sleepLater();
  }

  async #wakeAndServe(connection: HeldConnection, caller: Caller): Promise<Refusal | undefined> {
    if (caller.kind === 'person' && this.#validityOf(caller) === undefined) {
      if (await this.#isAnsweredAsleep(connection, caller)) return undefined;
      const refusal = await this.#personalKeys.refusalOf(caller.publicKey);
      if (refusal !== undefined) return refusal;
    }
    this.#waitingCount++;
    const refusal = (await this.#prepare(caller)) ?? this.#serve(connection, caller);
    this.#waitingCount--;
    return refusal;
  }

  async #isAnsweredAsleep(connection: HeldConnection, caller: Extract<Caller, { kind: 'person' }>): Promise<boolean> {
    const identity = this.#opened?.identity;
    if (identity === undefined || this.#state.verdictFor(caller) !== 'wake') return false;
    return (await this.#endedKeys.answer(connection, caller.publicKey, identity.privateKeyPem)) === 'answered';
  }

  /** Undefined unless the server runs, and its ledger has the key. */
  #validityOf({ publicKey }: { readonly publicKey: string }): KeyValidity | undefined {
    return this.#runner.server?.validityOf?.(publicKey);
  }

  /**
   * Whether the holder of this key may wake the server, whose ledger then decides. The check itself wakes none, and
   * stores nothing for a stranger. Throws as `AdministratorCheck.sourceOf` does.
   */
  async isAdministrator(publicKey: string): Promise<boolean> {
    if (this.#runner.server?.isAdministrator(publicKey) === true) return true;
    // A stranger must not keep the server awake, so the check neither counts as waiting nor restarts the timer.
    if (this.#sleepTimer === undefined) this.#sleepLater();
    const source = await this.#administrators.sourceOf(publicKey);
    if (source === undefined || this.#isRetired) return false;
    const pulls = (await this.#inTurn(() => this.#open()))?.pulls;
    // Support may have replaced a stored key since the last pull, and a new key must get into the record.
    await (source === 'storage' ? pulls?.pull('routine').endedOrOverdue : pulls?.refresh());
    return this.#runner.server?.isAdministrator(publicKey) ?? (await this.#administrators.isStored(publicKey));
  }

  /** Whether the server serves the console now. */
  get hasConsole(): boolean {
    return this.#state.verdictFor({ kind: 'console' }) === 'serve';
  }

  /** Wakes the server for an administrator's HTTP request, or says why not. Never rejects. */
  async wakeForConsole(): Promise<CustomerServer | LicError> {
    this.#waitingCount++;
    const refusal = await this.#prepare({ kind: 'console' });
    this.#waitingCount--;
    // A page whose sale has ended may ask for ever, and must not keep the server awake.
    if (refusal !== 'access' || this.#sleepTimer === undefined) this.#sleepLater();
    const server = refusal ?? this.#serverFor({ kind: 'console' });
    if (server === 'access') return seatsClosedError(this.#state.sale.name, this.#opened?.pulls.record.sale?.renewUrl);
    return typeof server === 'string' ? refusalError(server) : server;
  }

  /** Stops the server permanently. Its sessions stay in the log. */
  async stop(): Promise<void> {
    this.#state.apply({ kind: 'retire' });
    this.#move.stop();
    this.#sleepTimer?.cancel();
    await this.#lifecycle.run(() => this.#runner.stop());
    await this.#opened?.pulls.settled();
  }

  async #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#waitingCount++;
    try {
      return await this.#lifecycle.run(work);
    } finally {
      this.#waitingCount--;
      this.#sleepLater();
    }
  }

  /** Wakes the server if the caller is admitted. Returns a refusal if it is not, or if the server can't start. */
  async #prepare(caller: Caller): Promise<Refusal | undefined> {
    if (!this.isAwake && this.#parts.storage.sharing?.isReady === false) return 'unready';
    const opened = this.#opened ?? (await this.#lifecycle.run(() => this.#open()));
    if (opened === undefined) return this.#isRetired ? 'stopping' : 'failed';
    const { pulls } = opened;
    // Only the vendor reopens a pool, maybe through another process. If the read fails, the pool stays closed.
    if (this.#state.sale.name === 'closed') await pulls.reread().catch(() => {});
    if (this.#state.sale.name === 'closed') return 'access';

    switch (this.#state.verdictFor(caller)) {
      case 'serve':
        return undefined;
      // An id that the record lacks may belong to a new key or a renewed sale, which only the office knows.
      case 'access':
        await pulls.pull('access').ended;
        break;
      // The record is of no use, however slow the office is.
      case 'office':
        await pulls.pull('routine').ended;
        break;
      default:
        await pulls.pull('routine').endedOrOverdue;
    }

    if (this.#state.sale.name === 'unknown') return 'office';
    if (this.#state.verdictFor(caller) === 'access') return 'access';
    return this.#lifecycle.run(async () => {
      await this.#enforceSale(opened);
      return this.#runner.start(opened, caller);
    });
  }

  /** Decides again without waiting, because an answer or a failure may have come during the start. */
  #serverFor(caller: Caller): CustomerServer | Refusal {
    const verdict = this.#state.verdictFor(caller);
    if (verdict === 'wake' || verdict === 'restart') return 'stopping';
    return verdict === 'serve' ? (this.#runner.server ?? 'failed') : verdict;
  }

  #serve(connection: HeldConnection, caller: Caller): Refusal | undefined {
    const server = this.#serverFor(caller);
    if (typeof server === 'string') return server;
    const personalKey = caller.kind === 'person' ? caller.publicKey : undefined;
    // The stored list has the key, so another process may have taken the customer, and issued the key since.
    if (personalKey !== undefined && server.validityOf?.(personalKey) === undefined) return 'elsewhere';
    const hasRoom = server.hasRoomFor?.(connection.purpose, personalKey) ?? this.#served.size < roomLimits.clientsMin;
    if (!hasRoom) return 'connections';
    if (!connection.isOpen) return undefined;
    this.#served.set(connection, caller);
    connection.onClose(() => this.#served.delete(connection));
    if (personalKey !== undefined && server.validityOf?.(personalKey) === 'ended')
      this.#endedKeys.served(connection, personalKey);
    server.accept(connection, personalKey);
    return undefined;
  }

  async #open(): Promise<Opened | undefined> {
    const verdict = this.#state.verdictFor({ kind: 'vendor' });
    if (this.#opened !== undefined || verdict === 'failed' || verdict === 'stopping') return this.#opened;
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
        state: this.#state,
        figures: () => this.#runner.server?.figures(),
        onAnswer: (answer) => this.#enforceRecord(answer),
      });
      this.#opened = { identity, pulls };
    } catch (error) {
      this.#runner.noteFailure('storage', error);
    }
    return this.#opened;
  }

  /** Closes the connections that the record no longer admits, installs its license file, and revokes an overdue surplus. */
  async #enforceRecord(answer: HostingPullAnswer): Promise<void> {
    const opened = this.#opened;
    if (opened === undefined) return;
    for (const [connection, caller] of this.#served)
      if (this.#state.verdictFor(caller) === 'access') connection.close();
    await this.#lifecycle.run(() => this.#enforceSale(opened));
    await this.#lifecycle.run(() => this.#runner.installLicense(opened));
    await this.#lifecycle.run(() => this.#runner.installAdminKey(opened));
    if (answer.mayRevokeSurplus === true) await this.#lifecycle.run(() => this.#runner.revokeSurplus(answer.file));
  }

  async #enforceSale({ pulls }: Opened): Promise<void> {
    await this.#runner.stopIfOutdated();
    await this.#move.enforce(pulls);
  }

  get #isRetired(): boolean {
    return this.#state.server.name === 'retired';
  }

  #sleepLater(): void {
    if (this.#isRetired) return;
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
    if (this.#runner.server !== undefined) this.#endedKeys.beforeSleep(this.#runner.server);
    await this.#runner.stop();
    // A connection that has come during the stop waits in the queue, and wakes a new server.
    if (!this.#isIdle || this.#isRetired) return;
    // The office wakes no server for its figures, so it gets them now, or as soon as the limits allow a pull.
    if (pulls?.hasNews === true) pulls.pull('routine');
    const checks = [this.#administrators, this.#personalKeys, this.#endedKeys];
    if (pulls?.hasNews === true || checks.some((check) => !check.isAtRest)) return this.#sleepLater();
    if (this.#opened?.pulls.isAtRest === false || this.#move.isWatching) return this.#sleepLater();
    this.#state.apply({ kind: 'retire' });
    this.#parts.onAsleep(this.#label);
  }
}

function callerOf({ purpose }: HeldConnection, accessId: string): Caller {
  const publicKey = publicKeyOfAccessId(accessId);
  if (publicKey !== undefined) return { kind: 'person', publicKey };
  return { kind: purpose === 'administration' ? 'command' : 'client', accessId };
}
