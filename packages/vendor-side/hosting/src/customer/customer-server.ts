import type { Denial, DenialCodeEntry } from '@lic/core';
import { denialCodes, wordedDenial } from '@lic/core/internal/ledger';
import { type Connection, LicError, type Timer } from '@lic/interfaces';
import type { ApiAccess, ApiBackend } from '@lic/protocol/api';
import { SerialQueue } from '@lic/runtime/internal/async';
import type { HostControls, Server, ServerHost } from '@lic/server-app';
import { isKeyValid } from '@lic/server-app/internal';
import type { HostedFigures } from '@lic/vendor/internal/hosting';
import type { CustomerReports } from '../reports/hosted-reports.ts';
import { AdministratorKeys } from './administrator-keys.ts';
import { ClientRoom, type ConnectionPurpose } from './client-room.ts';
import { customerAccess } from './customer-access.ts';
import { CustomerConnections } from './customer-connections.ts';
import { CustomerRules } from './customer-rules.ts';
import type { CustomerServer, CustomerServerOptions, KeyValidity } from './customer-server-contract.ts';
import { DailyUsage } from './daily-usage.ts';
import { createHostedServer } from './hosted-server.ts';
import { InProcessTransport } from './in-process-transport.ts';
import { decideOpening, type Opening } from './opening.ts';
import { PersonalKeyList } from './personal-key-list.ts';
import { keyNotices, restoreNotices } from './personal-key-notices.ts';
import { QueryBudget } from './query-budget.ts';
import { lapseNotices } from './renewal-notices.ts';
import { SeatFigures } from './seat-figures.ts';
import { SurplusWatch } from './surplus-watch.ts';

/** The longest time until a server serves, ms. */
const startMsMax = 60_000;

/**
 * Starts the server of one customer, and resolves once it serves: it has passed the deadlines that it missed, and the
 * license is active. If it can't start, it releases everything and rejects, without calling `onFailed`.
 */
export async function startCustomerServer(options: CustomerServerOptions): Promise<CustomerServer> {
  const customer = new RunningCustomer(options, await decideOpening(options));
  await customer.start();
  return customer;
}

class RunningCustomer implements CustomerServer {
  readonly #options: CustomerServerOptions;
  readonly #transport: InProcessTransport;
  readonly #server: Server;
  readonly #rules: CustomerRules;
  /** Ended personal keys have rate limits of their own, so that they slow nobody else. */
  readonly #rulesOfEndedKeys: CustomerRules;
  /** The console has its own too, so that a leaver's flood with the license key can't lock the administrator out. */
  readonly #rulesOfConsole: CustomerRules;
  readonly #room: ClientRoom;
  readonly #connections: CustomerConnections;
  readonly #keyList: PersonalKeyList;
  readonly #queries: QueryBudget;
  /** The server sets it before it serves. */
  #backend!: ApiBackend;
  readonly #reports: CustomerReports | undefined;
  readonly #installs = new SerialQueue();
  readonly #administrators: AdministratorKeys;
  readonly #figures: SeatFigures;
  readonly #surplus: SurplusWatch;
  readonly #dailyUsage: DailyUsage;
  #leaveRetention: (() => Promise<void>) | undefined;
  /** The index at which the log ended when the server started. Unknown until a new entry is applied. */
  #loadedIndex: number | undefined;
  readonly #controls: Promise<HostControls>;
  #settleStart!: { readonly resolve: (controls: HostControls) => void; readonly reject: (error: unknown) => void };
  /** What the server takes for its license file, and the keys that may have signed it. */
  #file: Pick<CustomerServerOptions, 'license' | 'vendorKeys'>;
  #phase: 'starting' | 'serving' | 'over' = 'starting';
  /** The reports and the vendor's requests in flight, and a spent budget of early reclaims. Each keeps the server awake. */
  #users = 0;
  /** Idleness is reported once, because each report postpones the sleep, and the denials of ended keys must not. */
  #isIdleReported = false;
  #report: Timer | undefined;

  constructor(options: CustomerServerOptions, opening: Opening) {
    this.#options = options;
    this.#file = options;
    this.#transport = new InProcessTransport(options.storage.usage.folder);
    this.#controls = new Promise((resolve, reject) => {
      this.#settleStart = { resolve, reject };
    });
    this.#reports = options.reports?.open({
      usage: options.storage.usage,
      logger: options.logger,
      whileAwake: (work) => this.#whileAwake(work),
    });
    const { runtime, storage, logger, isMovingOut, isLapsed } = options;
    const ledger = () => this.#server.inspect().ledger;
    this.#room = new ClientRoom(runtime, ledger);
    this.#queries = new QueryBudget(runtime);
    const ruleParts = { runtime, ledger, isMovingOut, isLapsed, queries: this.#queries };
    this.#rules = new CustomerRules({ ...ruleParts, room: this.#room });
    this.#rulesOfEndedKeys = new CustomerRules(ruleParts);
    this.#rulesOfConsole = new CustomerRules(ruleParts);
    this.#connections = new CustomerConnections({
      runtime,
      room: this.#room,
      isValid: (personalKey) => this.validityOf(personalKey) === 'valid',
      sessions: () => this.sessions,
      onChange: () => this.#usersChanged(),
    });
    this.#keyList = new PersonalKeyList({ storage, ledger });
    this.#administrators = new AdministratorKeys({
      storage,
      logger,
      ledger,
      appliedIndex: () => this.#appliedIndex,
      onChanged: () => options.onAdminsChanged?.(),
    });
    this.#figures = new SeatFigures({ storage, ledger });
    this.#surplus = new SurplusWatch({ runtime: options.runtime, logger, storage, ledger });
    this.#dailyUsage = new DailyUsage({ ...options.dailyUsage, runtime, logger, usage: storage.usage, ledger });
    this.#server = createHostedServer(options, {
      host: this.#hostOf(opening),
      transport: this.#transport,
      reports: this.#reports,
      file: () => this.#file,
      isNew: opening.isNew,
      onBackend: (backend) => {
        this.#backend = backend;
      },
    });
  }

  get isIdle(): boolean {
    if (this.#phase !== 'serving' || this.#users > 0 || !this.#connections.isEmpty) return false;
    const { isOpen, sessions } = this.#server.inspect().ledger.summary();
    return isOpen && sessions === 0;
  }

  get sessions(): number {
    return this.#server.inspect().ledger.summary().sessions;
  }

  get longestHoldMs(): number {
    return this.#server.inspect().ledger.longestHoldMs();
  }

  async start(): Promise<void> {
    const { reject } = this.#settleStart;
    const limit = this.#options.runtime.setTimer(startMsMax, () =>
      reject(new LicError('NOT_READY', "The customer's server did not start in time.", { retryable: true })),
    );
    Promise.all([this.#figures.load(), this.#surplus.load(), this.#dailyUsage.load()])
      .then(() => (this.#phase === 'starting' ? this.#server.start() : undefined))
      .then(() => this.#server.joined)
      .catch(reject);
    try {
      await this.#openDocuments(await this.#controls);
      this.#joinRetention(await this.#controls);
    } catch (error) {
      await this.stop();
      throw error;
    } finally {
      limit.cancel();
    }
    this.#phase = 'serving';
    this.#changed();
  }

  async #openDocuments({ administer }: HostControls): Promise<void> {
    const { adminKey } = this.#options;
    this.#loadedIndex ??= this.#appliedIndex;
    this.#surplus.opened();
    await this.#figures.opened(this.#loadedIndex);
    await this.#administrators.open(this.#loadedIndex);
    await this.#keyList.open();
    if (adminKey !== undefined) await this.#administrators.install(adminKey, administer);
  }

  /** The backup of a move reads the record page by page, and a deletion in between would leave a gap in it. */
  #joinRetention({ deleteOldUsage }: HostControls): void {
    const { isMovingOut, joinRetention } = this.#options;
    if (isMovingOut !== true && deleteOldUsage !== undefined) this.#leaveRetention = joinRetention?.(deleteOldUsage);
  }

  get #appliedIndex(): number {
    return this.#server.inspect().consensus?.appliedIndex ?? 0;
  }

  installAdminKey(key: string): Promise<void> {
    return this.#administrators.install(key, this.administer);
  }

  isAdministrator(publicKey: string): boolean {
    return this.#server.inspect().ledger.administratorBy(publicKey) !== undefined;
  }

  figures(): HostedFigures {
    return this.#figures.report(this.#options.runtime.now(), this.#surplus.list());
  }

  revokeSurplus(): Promise<void> {
    return this.#surplus.revokeOverdue(this.administer);
  }

  validityOf(personalKey: string): KeyValidity | undefined {
    const key = this.#server.inspect().ledger.personalKeyBy?.(personalKey);
    if (key === undefined) return undefined;
    return isKeyValid(key, this.#options.runtime.now()) ? 'valid' : 'ended';
  }

  denialOf(personalKey: string): Denial | undefined {
    // The ledger checks the key before it reads the rest of a request.
    const request = { credential: personalKey, feature: 'any', count: 1, user: 'anybody', host: 'anywhere' };
    const forecast = this.#server.inspect().ledger.forecast(request);
    if (forecast.granted) return undefined;
    const { field }: DenialCodeEntry = denialCodes[forecast.denial.code];
    return field === 'personalKey' ? wordedDenial(forecast.denial) : undefined;
  }

  hasRoomFor(purpose: ConnectionPurpose, personalKey?: string): boolean {
    return this.#connections.hasRoomFor(purpose, personalKey);
  }

  accept(connection: Connection, personalKey?: string): void {
    this.#connections.add(connection, personalKey);
    this.#transport.accept(connection, personalKey);
  }

  async access(address: string, secret: string): Promise<ApiAccess> {
    return customerAccess(await this.#whileAwake(() => this.#backend.access(address, secret)), {
      runtime: this.#options.runtime,
      rules: this.#rulesOfConsole,
      dailyUsage: this.#dailyUsage,
      isServing: () => this.#phase === 'serving',
      whileAwake: (work) => this.#whileAwake(work),
      withoutPath: (json) => this.#transport.withoutPath(json),
    });
  }

  installLicense(license: string, vendorKeys?: readonly string[]): Promise<void> {
    const install = async (controls: HostControls): Promise<void> => {
      const before = this.#file;
      this.#file = { license, vendorKeys: vendorKeys ?? before.vendorKeys };
      try {
        await controls.installLicense();
      } catch (error) {
        // The customer can do nothing about a notice that the file is not active.
        this.#file = before;
        throw error;
      }
    };
    return this.#whileAwake((controls) => this.#installs.run(() => install(controls)));
  }

  readonly administer: HostControls['administer'] = (request) =>
    this.#whileAwake((controls) => controls.administer(request));

  async stop(): Promise<void> {
    this.#phase = 'over';
    this.#report?.cancel();
    this.#connections.stop();
    await Promise.all([this.#reports?.close(), this.#leaveRetention?.(), this.#server.stop({ handover: false })]);
    await Promise.all([
      this.#administrators.settled(),
      this.#keyList.settled(),
      this.#figures.settled(),
      this.#surplus.keep(),
    ]);
  }

  /** A reset of license time corrects the expiry of roles, which the stored copy has too. The next start repeats it. */
  #keepRoles(): void {
    this.#administrators.keep().catch((error: unknown) => {
      this.#options.logger.warn("could not store the administrators' roles", { err: error });
    });
  }

  #hostOf({ recovery, openingWaitMs }: Opening): ServerHost {
    const { runtime, silentSinceMs, keyIssuer } = this.#options;
    const rulesOf = (personalKey: string | undefined): CustomerRules =>
      personalKey === undefined || this.validityOf(personalKey) === 'valid' ? this.#rules : this.#rulesOfEndedKeys;
    const keep = async (): Promise<void> => {
      this.#connections.review();
      await Promise.all([this.#keyList.keep(), this.#administrators.keep()]);
    };
    return {
      recovery,
      openingWaitMs,
      silentForMs: () => (silentSinceMs === undefined ? 0 : runtime.monotonic() - silentSinceMs),
      timeGaps: this.#options.timeGaps,
      isOverloaded: () => this.#options.load?.isOverloaded ?? false,
      returnMs: () => this.#options.load?.returnMs ?? 0,
      refusalOf: (message, key) => rulesOf(key).refusalOf(message, key) ?? this.#dailyUsage.refusalOf(message),
      delayAfter: (message, key) => rulesOf(key).delayAfter(message),
      onDenied: (key) => rulesOf(key).onDenied(),
      nextQuerySlice: () => this.#queries.nextSlice(),
      checkPolicy: (document) => this.#rules.checkPolicy(document),
      beforeDenial: () => this.#options.beforeDenial(),
      onQueued: this.#options.onQueued,
      notices: () => [
        ...lapseNotices(this.#options),
        ...this.#room.notices(),
        ...this.#surplus.notices(),
        ...this.#dailyUsage.notices(),
        ...keyNotices(this.#server.inspect().ledger, runtime.now()),
        ...restoreNotices(this.#keyList.restoredAtMs, runtime.now()),
      ],
      renewUrl: () => this.#options.renewUrl?.(),
      beforeUnknownKey: async () => this.#options.beforeUnknownKey?.(),
      keepAdministrators: () => this.#administrators.keep(),
      ...(keyIssuer && { personalKeys: { ...keyIssuer, keep } }),
      counter: {
        applied: (result, index) => {
          // The server takes control only after it has applied its whole log.
          if (this.#loadedIndex === undefined && this.#server.inspect().consensus?.state === 'in-control')
            this.#loadedIndex = index - 1;
          this.#figures.applied(result, index, this.#loadedIndex === undefined);
          this.#surplus.applied();
          if (this.#phase === 'serving' && result.events.some(({ kind }) => kind === 'timeReset')) this.#keepRoles();
          if (this.#loadedIndex !== undefined) this.#dailyUsage.applied(result);
        },
        restored: () => this.#figures.restored(),
        keep: () => this.#figures.keep(),
      },
      stayAwake: () => this.#stayAwake(),
      onServing: (controls) => this.#settleStart.resolve(controls),
      onChange: () => this.#changed(),
      onFailed: (error) => this.#fail(error),
    };
  }

  async #whileAwake<Result>(work: (controls: HostControls) => Promise<Result>): Promise<Result> {
    const allowSleep = this.#stayAwake();
    try {
      return await work(await this.#controls);
    } finally {
      allowSleep();
    }
  }

  #stayAwake(): () => void {
    this.#users++;
    return () => {
      this.#users--;
      this.#usersChanged();
    };
  }

  #usersChanged(): void {
    this.#isIdleReported = false;
    this.#changed();
  }

  #changed(): void {
    if (this.#phase === 'over') return;
    const { consensus } = this.#server.inspect();
    // A server that has served can't be replaced as the leader, so any other state is a failure of its storage.
    const hasFailed = this.#phase === 'serving' ? consensus?.state !== 'in-control' : consensus?.state === 'fenced';
    if (hasFailed)
      this.#fail(
        new LicError('STORE_FAILED', consensus?.trouble ?? "The customer's server has stopped writing to its log."),
      );
    else if (!this.isIdle) this.#isIdleReported = false;
    else if (!this.#isIdleReported)
      this.#reportSoon(() => {
        this.#isIdleReported = this.isIdle;
        if (this.isIdle) this.#options.onIdle();
      });
  }

  #fail(error: unknown): void {
    if (this.#phase === 'starting') this.#settleStart.reject(error);
    if (this.#phase !== 'serving') return;
    this.#phase = 'over';
    this.#reportSoon(() => this.#options.onFailed(error));
  }

  /** The process may stop the server when it is told, which must not happen while a command is applied. */
  #reportSoon(report: () => void): void {
    this.#report?.cancel();
    this.#report = this.#options.runtime.setTimer(0, report);
  }
}
