import { isLicError, type LicError, type Runtime } from '@lic/interfaces';
import type { AdminRequest, StatusReport } from '@lic/protocol';
import { withAllPools } from '@lic/protocol/internal';
import { runtime as platformRuntime } from '@lic/runtime';
import { withClientTraced } from '#tracing';
import type { BorrowReturns } from './borrow/borrow-returns.ts';
import { BorrowedGrants } from './borrow/borrowed-grants.ts';
import { Borrowing, type NewBorrow } from './borrow/borrowing.ts';
import type { BorrowStore } from './borrow/stored-borrow.ts';
import { unlessAborted } from './calls/aborts.ts';
import type { Consumed } from './calls/consumed.ts';
import { Delivery } from './calls/delivery.ts';
import { type CallOptions, PendingCalls } from './calls/pending-calls.ts';
import type { AdminResult, ClientEvents, ProductClient } from './client-interface.ts';
import { Driver, entropyBytes } from './connection/driver.ts';
import { type Redirectable, Route } from './connection/route.ts';
import { type Trust, trustIn } from './connection/trust.ts';
import { ClientError, closedError } from './errors/errors.ts';
import { Emitter } from './events/emitter.ts';
import type { Grant, GrantParts } from './grants/grant.ts';
import { RetakenGrants } from './grants/retaken-grants.ts';
import { withLicenseOf } from './grants/with-license.ts';
import { type Health, healthOf } from './health.ts';
import { type LicensedFeature, listFeatures } from './licenses/licensed-features.ts';
import { ClientLogic } from './logic/client-logic.ts';
import { base64url } from './logic/entropy.ts';
import type { CallId, Clocks, SessionlessRequest, Wanted } from './logic/inputs.ts';
import type { CallOutput } from './logic/outputs.ts';
import { defaultTiming } from './logic/timing.ts';
import {
  checkAbortOptions,
  checkCall,
  checkClientOptions,
  checkedEnd,
  checkedRequest,
  checkedSeveral,
  checkStore,
  copyOf,
  invalid,
} from './options/arguments.ts';
import { checkedKey, shownKey } from './options/booking-key.ts';
import { checkedLogger } from './options/client-logger.ts';
import { withDefaultProject } from './options/default-project.ts';
import { namesOf } from './options/option-names.ts';
import {
  type AbortOptions,
  acceptedTimeoutMsDefault,
  agentDefault,
  type BookOptions,
  type BorrowOptions,
  type CheckoutAllOptions,
  type CheckoutOptions,
  type ClientOptions,
  type ConsumeOptions,
  connectTimeoutMsDefault,
  type FeatureRequest,
  type Identity,
  type StatusOptions,
} from './options/options.ts';
import { checkedRevoked } from './options/revoked.ts';
import { originOf, withOrigin } from './options/servers-origin.ts';
import { chooseTransports } from './options/transport-choice.ts';
import { checkedTrust } from './options/vendor-keys.ts';

/**
 * Creates a client that takes seats from license servers, under Node or in a browser.
 *
 * The client does not connect before its first call. For license files, trials and license keys, use `createClient` of
 * `@lic/client/node`.
 *
 * @typeParam Feature The names of the product's features, such as `'compare' | 'merge'`. Default: any name.
 * @throws `INVALID_ARGUMENT` for an invalid or unknown option, or `ADDRESS_INVALID` if no transport serves one of the
 * addresses.
 * @example
 * ```js
 * import { createClient } from '@lic/client';
 * import { tls } from '@lic/transport-tcp';
 *
 * const client = createClient({
 *   servers: ['tls://lic1.example.com:7411', 'tls://lic2.example.com:7411', 'tls://lic3.example.com:7411'],
 *   transports: [tls()],
 *   vendorKey, // the text of vendor.pub
 *   identity: { user: 'ann', host: 'ws-17' },
 * });
 * await client.withLicense('compare', ({ signal }) => compare(left, right, { signal }));
 * await client.close();
 * ```
 */
export function createClient<Feature extends string = string>(options: ClientOptions): ProductClient<Feature> {
  checkClientOptions(options);
  return withClientTraced(new LicenseClient(options, withDefaultProject(options.identity)));
}

/** A client of one set of servers, with the parts of it that its owner needs and a product must not see. */
export interface ServerClient {
  readonly client: ProductClient;
  readonly route: Redirectable;
  readonly borrowing: Pick<Borrowing, 'sendAbout'>;
}

/**
 * As {@link createClient}, without a default project. An owner of several clients passes `returns`, which finds the
 * issuer of an old borrow.
 */
export function createServerClient(options: ClientOptions, returns?: BorrowReturns): ServerClient {
  checkClientOptions(options);
  return LicenseClient.partsOf(new LicenseClient(options, options.identity, returns));
}

export const clientEventNames = namesOf<ClientEvents>({
  connected: true,
  disconnected: true,
  moving: true,
  serverRefused: true,
});

class LicenseClient extends Emitter<ClientEvents> implements ProductClient {
  readonly #runtime: Runtime;
  readonly #logic: ClientLogic;
  readonly #driver: Driver;
  readonly #calls: PendingCalls;
  readonly #borrowing: Borrowing;
  readonly #borrowedGrants: BorrowedGrants;
  readonly #trust: Trust;
  readonly #disposals = { isOverdue: false };
  readonly #retaken: RetakenGrants | undefined;
  readonly #route: Route;
  readonly #origin: string | undefined;
  #closed: Promise<void> | undefined;

  static partsOf(client: LicenseClient): ServerClient {
    return { client, route: client.#route, borrowing: client.#borrowing };
  }

  constructor(options: ClientOptions, identity: Identity, returns?: BorrowReturns) {
    const { servers, access, runtime = platformRuntime } = options;
    const logger = checkedLogger(options.logger);
    super(logger, clientEventNames);
    this.#runtime = runtime;
    this.#calls = new PendingCalls(runtime, (call) => this.#driver.input({ kind: 'abandon', call }));
    const vendorKey = checkedTrust(options);
    const revoked = checkedRevoked(options.revoked);
    const { schemes, transportFor, prefetch } = chooseTransports(options.transports, { runtime, logger });
    const origin = options.serversOrigin ?? originOf(servers);
    this.#origin = origin;
    for (const address of servers) transportFor(address, origin);
    this.#route = new Route(
      { addresses: servers, access },
      { runtime, schemes, onMove: (moved) => this.#driver.input({ kind: 'redirect', servers: moved }) },
    );
    const timing = {
      ...defaultTiming,
      ...(options.controlWaitMs === undefined ? {} : { controlWaitMs: options.controlWaitMs }),
    };
    this.#trust = trustIn(vendorKey, revoked);
    this.#borrowing = new Borrowing({
      returns,
      runtime,
      vendorKey,
      revoked,
      host: identity.host,
      ask: (wanted, signal) =>
        this.#call<string>((call) => this.#driver.input({ kind: 'checkout', call, wanted }), { signal }),
      send: (body) => this.#ask(body),
      isLicensed: (serverKey) => this.#trust.licensesOf(serverKey).length > 0,
      licenseTime: async (signal) => {
        const message = await this.#ask({ t: 'status' }, { signal });
        return message.t === 'statusAnswer' ? message.report.licenseTime : null;
      },
    });
    this.#borrowedGrants = new BorrowedGrants({
      runtime,
      logger,
      vendorKey: vendorKey ?? [],
      revoked,
      host: identity.host,
    });
    if (options.retake)
      this.#retaken = new RetakenGrants({ runtime, logger, checkout: (...request) => this.#take(...request) });
    const booking = shownKey(options.booking, logger);
    this.#logic = new ClientLogic({ ...this.#route.servers, identity, timing, booking }, runtime.random(entropyBytes));
    const grantParts: GrantParts = {
      logger,
      runtime,
      disposals: this.#disposals,
      stateOf: (held) => this.#logic.stateOf(held, this.#checkedClocks()),
      holds: (held) => this.#logic.holds(held, this.#checkedClocks()),
      wake: () => this.#driver.input({ kind: 'wake' }),
      active: (held) => this.#logic.active(held, this.#driver.clocks()),
      checkin: (id) => this.#checkin(id),
      leases: {
        isFresh: (held) => this.#logic.isFresh(held, this.#checkedClocks()),
        confirm: ({ id }, signal) =>
          this.#call((call) => this.#driver.input({ kind: 'confirm', call, grant: id }), { signal }),
        blockedMs: () => this.#logic.blockedInLeaseMs,
      },
    };
    const delivery = new Delivery({
      calls: this.#calls,
      grantParts,
      origin,
      returnUnits: (borrow) => this.#ask({ t: 'return', borrow }),
      onGrantEvent: (holding, event) => this.#route.noteGrantEvent(holding, event),
      onClientEvent: (event) => this.emit(event.type, event),
    });
    this.#driver = new Driver({
      runtime,
      logger,
      transportFor,
      prefetch: (learned) => {
        const { addresses, kind } = this.#route.servers;
        for (const address of kind === 'hosted' ? addresses : [...addresses, ...learned]) prefetch(address);
      },
      access: () => this.#route.access,
      logic: this.#logic,
      trust: this.#trust,
      agent: options.agent ?? agentDefault,
      connectTimeoutMs: options.connectTimeoutMs ?? connectTimeoutMsDefault,
      acceptedTimeoutMs: options.connectTimeoutMs ?? acceptedTimeoutMsDefault,
      onOutput: (output) => delivery.deliver(output),
    });
  }

  async connect(options: AbortOptions = {}): Promise<void> {
    checkAbortOptions('connect', options);
    await this.#call((call) => this.#driver.input({ kind: 'connect', call }), options);
  }

  health(): Health {
    if (this.#closed !== undefined) return healthOf('closed');
    if (!this.#logic.isWatching) this.#driver.input({ kind: 'watch' });
    const health = this.#logic.health();
    const { error } = health;
    return error === undefined ? health : { ...health, error: { ...error, message: withOrigin(error, this.#origin) } };
  }

  checkout(feature: string, options: CheckoutOptions = {}): Promise<Grant> {
    return this.#takeAndKeep(feature, this.#retaken ? copyOf(options) : options);
  }

  #takeAndKeep(feature: string, options: CheckoutOptions): Promise<Grant> {
    const retaken = this.#retaken;
    const taken = this.#take(feature, options);
    return retaken ? taken.then((grant) => retaken.keep(grant, options)) : taken;
  }

  async #take(feature: string, options: CheckoutOptions): Promise<Grant> {
    checkCall('checkout', options);
    const { wait = 0, failFast, orBorrowed, user, project, label } = options;
    // Keep this order: adding a field to a spread object would take longer than the rest of the call.
    const wanted = { waitMs: wait, failFast, user, project, label, ...checkedRequest(feature, options) };
    if (orBorrowed === undefined) return this.#checkout(wanted, options);
    checkStore(orBorrowed, 'orBorrowed');
    this.#requireVendorKey();
    return this.#borrowedGrants.checkout(orBorrowed, wanted, (hasBorrow) => {
      options.signal?.throwIfAborted();
      return this.#checkout({ ...wanted, failFast: failFast ?? hasBorrow }, options);
    });
  }

  #checkout(wanted: Wanted, options: CallOptions): Promise<Grant> {
    return this.#call<Grant>((call) => this.#driver.input({ kind: 'checkout', call, wanted }), options);
  }

  async checkoutAll(wanted: readonly FeatureRequest[], options: CheckoutAllOptions = {}): Promise<readonly Grant[]> {
    checkCall('checkoutAll', options);
    const { signal, failFast, user, project, label } = options;
    const holder = { user, project, label };
    const [first, ...more] = checkedSeveral(wanted);
    if (first === undefined) return [];
    if (more.length === 0)
      return [await this.#takeAndKeep(first.feature, { ...wanted[0], ...holder, signal, failFast })];
    const grants = await this.#call<readonly Grant[]>(
      (call) =>
        this.#driver.input({ kind: 'checkout', call, wanted: { ...first, ...holder, more, waitMs: 0, failFast } }),
      { signal },
    );
    return grants.map((grant, at) => this.#retaken?.keep(grant, { ...wanted[at], ...holder }) ?? grant);
  }

  async book(wanted: readonly FeatureRequest[], options: BookOptions): Promise<readonly Grant[]> {
    checkCall('book', options);
    const book = { key: checkedKey(options.key, 'key'), takeOver: options.takeOver === true };
    const [first, ...more] = checkedSeveral(wanted).map((request) => ({ ...request, book }));
    if (first === undefined) return [];
    const request = { ...first, waitMs: options.wait ?? 0 };
    if (more.length === 0) return [await this.#checkout(request, options)];
    return this.#call((call) => this.#driver.input({ kind: 'checkout', call, wanted: { ...request, more } }), options);
  }

  async borrow(feature: string, options: BorrowOptions): Promise<NewBorrow> {
    checkCall('borrow', options);
    const { store, signal } = options;
    checkStore(store);
    const wanted = checkedRequest(feature, options);
    const ends = checkedEnd(options);
    this.#requireVendorKey();
    return this.#borrowing.borrow({ store, wanted, ends, signal });
  }

  async consume(feature: string, options: ConsumeOptions = {}): Promise<Consumed> {
    checkCall('consume', options);
    const { signal, user, project, label } = options;
    const consumption = base64url(this.#runtime.random(16));
    const wanted = { waitMs: 0, consumption, user, project, label, ...checkedRequest(feature, options) };
    return this.#call<Consumed>((call) => this.#driver.input({ kind: 'checkout', call, wanted }), { signal });
  }

  async returnBorrow(store: BorrowStore, options: AbortOptions = {}): Promise<void> {
    checkAbortOptions('returnBorrow', options);
    this.#requireVendorKey();
    checkStore(store);
    await unlessAborted(this.#borrowing.returns.giveBack(store), options.signal);
  }

  async presentBorrow(store: BorrowStore, options: AbortOptions = {}): Promise<void> {
    checkAbortOptions('presentBorrow', options);
    checkStore(store);
    await unlessAborted(this.#borrowing.returns.present(store), options.signal);
  }

  withLicense<Result>(
    feature: string,
    operation: (grant: Grant) => Promise<Result> | Result,
    options?: CheckoutOptions,
  ): Promise<Result> {
    const parts = { runtime: this.#runtime, checkout: this.#take.bind(this), retaken: this.#retaken };
    return withLicenseOf(parts)(feature, operation, options);
  }

  async status(options: StatusOptions = {}): Promise<StatusReport> {
    checkCall('status', options);
    const { signal, ...sender } = options;
    const message = await this.#ask({ t: 'status', ...sender }, { signal });
    return withAllPools(message.t === 'statusAnswer' ? message.report : unexpected(message.t), async (request) => {
      const page = await this.#ask({ t: 'admin', ...sender, request }, { signal });
      return page.t === 'adminAnswer' ? page.result : unexpected(page.t);
    });
  }

  async features(options: AbortOptions = {}): Promise<readonly LicensedFeature[]> {
    checkAbortOptions('features', options);
    await this.#ask({ t: 'status' }, options);
    const { license } = this.#trust;
    return license ? listFeatures(license.entitlements, { kind: 'server' }) : [];
  }

  async admin(request: AdminRequest, token: string, options: AbortOptions = {}): Promise<AdminResult> {
    checkAbortOptions('admin', options);
    const message = await this.#ask({ t: 'admin', token, request }, options);
    return message.t === 'adminAnswer' ? { message: message.message, result: message.result } : unexpected(message.t);
  }

  close(options?: AbortOptions): Promise<void> {
    this.#retaken?.close();
    this.#closed ??= Promise.all([
      this.#call<void>((call) => this.#driver.input({ kind: 'close', call, hasWaited: this.#disposals.isOverdue })),
      this.#borrowedGrants.close(),
    ]).then(() => undefined);
    return unlessAborted(this.#closed, options?.signal);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Reads the clocks. If they show that the machine has slept, the logic is woken, so that it asks a server
   * immediately.
   */
  #checkedClocks(): Clocks {
    const clocks = this.#driver.clocks();
    if (this.#logic.hasSlept(clocks)) this.#driver.input({ kind: 'wake' });
    return clocks;
  }

  #requireVendorKey(): void {
    if (this.#trust.isByLicense) return;
    const message = "Borrowing needs the vendor's public key to verify tokens. Pass vendorKey to createClient.";
    throw invalid('vendorKey', message);
  }

  #ask(body: SessionlessRequest, options?: CallOptions): Promise<Extract<CallOutput, { kind: 'answered' }>['message']> {
    return this.#call((call) => this.#driver.input({ kind: 'ask', call, body }), options);
  }

  /** Starts a call, which the logic settles by its id. */
  #call<Value>(begin: (call: CallId) => void, options: CallOptions = {}): Promise<Value> {
    if (this.#closed !== undefined) return Promise.reject(closedError());
    return this.#calls.start(begin, options);
  }

  #checkin(grant: string): Promise<void> {
    // close() ends all grants, and their seats are given back or reclaimed.
    if (this.#closed !== undefined) return this.#closed;
    return this.#call<void>((call) => this.#driver.input({ kind: 'checkin', call, grant })).catch((error: unknown) => {
      throw isLicError(error, 'NO_SERVER') ? this.#route.explainCheckin(error) : error;
    });
  }
}

function unexpected(what: string): never {
  throw new ClientError(
    'HANDSHAKE_FAILED',
    `The server answered with "${what}", which does not match the request.`,
  ) satisfies LicError;
}
