import type { AdminRequest, StatusReport } from '@lic/protocol';
import type { NewBorrow } from './borrow/borrowing.ts';
import type { BorrowStore } from './borrow/stored-borrow.ts';
import type { Consumed } from './calls/consumed.ts';
import type { Listenable } from './events/emitter.ts';
import type { Grant } from './grants/grant.ts';
import type { Health } from './health.ts';
import type { LicensedFeature } from './licenses/licensed-features.ts';
import type { ClientEvent } from './logic/outputs.ts';
import type {
  AbortOptions,
  BookOptions,
  BorrowOptions,
  CheckoutAllOptions,
  CheckoutOptions,
  ConsumeOptions,
  FeatureRequest,
  StatusOptions,
} from './options/options.ts';

/**
 * The events of a client, for logs and tools. A product reacts to {@link GrantEvents} instead.
 *
 * - `connected`: a connection was opened, and its server was verified.
 * - `disconnected`: a connection to a server was lost; `why` has the reason.
 * - `moving`: control is about to move to another server, which `to` names if it is known.
 * - `serverRefused`: an address could not be used for a reason other than the network, such as `SERVER_NOT_TRUSTED`.
 */
export type ClientEvents = { readonly [Type in ClientEvent['type']]: Extract<ClientEvent, { type: Type }> };

/** The result of an administrative request. */
export interface AdminResult {
  /** A human-readable message. */
  readonly message: string;
  /** Data that depends on the request. */
  readonly result: Readonly<Record<string, unknown>>;
}

/**
 * The license client of a product.
 *
 * Create one per process: all its grants share one session and one connection. If the server in control (Raft's leader)
 * fails, the session resumes at the next one with the same grants.
 *
 * Under Node, the client keeps the process alive only while a grant is held or a call is pending. On `process.exit()`
 * it frees its seats if it is connected. It handles no signals, so call {@link Client.close} in your handlers for
 * SIGINT and SIGTERM. Heartbeats share the event loop with your code: blocking it for three quarters of a lease may
 * lose the seats.
 *
 * @typeParam Feature The names of the product's features. With it, a misspelled name is a compile error.
 */
export interface Client<Feature extends string = string> extends Listenable<ClientEvents>, AsyncDisposable {
  /**
   * Connects to the leader and verifies it, without taking a seat. Other calls connect on their own, so use this one to
   * find a wrong address at startup, or to speed up the first checkout. Whatever its outcome, the client then watches
   * its servers, as after {@link Client.health}.
   *
   * @throws `NO_SERVER` or `NO_QUORUM` after `controlWaitMs`, `SERVER_NOT_TRUSTED`, or the reason of `options.signal`.
   */
  connect(options?: AbortOptions): Promise<void>;
  /**
   * Tells whether the client can ask for seats. It returns immediately, and never throws.
   *
   * From the first call on, the client keeps a connection to the leader even while it is idle, so its health recovers
   * after an outage without any checkout. That does not keep the process alive.
   *
   * @example
   * ```js
   * const { ready, error } = client.health();
   * if (!ready) console.log('Not ready:', error?.code);
   * ```
   */
  health(): Health;
  /**
   * Takes seats of a feature, and holds them until the grant is checked in or ends. If too few seats are free, the call
   * is denied immediately, unless `options.wait` lets it queue.
   *
   * @throws A `DenialError` if the servers deny the request, for example with `NO_SEATS`.
   * @throws A `ClientError`: `NO_SERVER` or `NO_QUORUM` if no server in control was found within `controlWaitMs`,
   * `NOT_COVERED` if the license does not cover the grant, or another of the `clientErrorCodes`.
   * @throws The reason of `options.signal`, if it aborts.
   * @example
   * ```js
   * const grant = await client.checkout('compare', { version: '12.0', wait: 30_000 });
   * grant.on('lost', () => pauseWork());
   * grant.on('resumed', () => continueWork());
   * grant.on('ended', ({ code }) => stopWork(code));
   * try {
   *   await work();
   * } finally {
   *   await grant.checkin();
   * }
   * ```
   */
  checkout(feature: Feature, options?: CheckoutOptions): Promise<Grant>;
  /**
   * Takes seats of 1 to 32 different features, all or none, without waiting in a queue. Resolves to the grants in the
   * order of `wanted`; each is checked in separately. Rejects like {@link Client.checkout}, with the denial of the
   * first feature that was denied.
   */
  checkoutAll(wanted: readonly FeatureRequest<Feature>[], options?: CheckoutAllOptions): Promise<readonly Grant[]>;
  /**
   * Checks out a feature, runs `operation` with the grant, and checks the grant in, even if the operation throws.
   * Resolves to the operation's result. Losing the seat does not interrupt the operation, so it should watch
   * {@link Grant.signal}, which also aborts with `options.signal`.
   *
   * The operation runs once, and starts only with half of the lease left. If the process has stalled since the
   * request, the client first confirms the seat, or checks out again if the seat was reclaimed.
   *
   * @throws The errors of {@link Client.checkout}, `GRANT_ENDED`, and whatever `operation` throws.
   * @example
   * ```js
   * const result = await client.withLicense('compare', ({ signal }) => compare(left, right, { signal }));
   * ```
   */
  withLicense<Result>(
    feature: Feature,
    operation: (grant: Grant) => Promise<Result> | Result,
    options?: CheckoutOptions,
  ): Promise<Result>;
  /**
   * Borrows seats for use without a server, and saves the borrow in `options.store`. The call never queues. Use the
   * seats with `openBorrow` or {@link CheckoutOptions.orBorrowed}.
   *
   * A crash costs no second seat. If a request's outcome is unknown, the next `borrow` or `returnBorrow` with that
   * store first returns whatever may have been lent.
   *
   * @throws The errors of {@link Client.checkout}, and:
   * - `BORROW_EXISTS`: the store has an unexpired borrow. Return it first, or use another store.
   * - `BORROW_INVALID`: the store is damaged.
   * - `CLOCK_AHEAD`: this machine's clock is more than ten minutes ahead, which would cost more than a tenth of the
   *   borrow. `details.aheadMs` has the difference.
   * - `STORE_FAILED`: the store can't be read or written. The error's `cause` says why.
   * @example
   * ```js
   * const store = fileBorrowStore('/home/ann/.acme/compare.borrow');
   * await client.borrow('compare', { store, for: 5 * 86_400_000 });
   * ```
   */
  borrow(feature: Feature, options: BorrowOptions): Promise<NewBorrow>;
  /**
   * Disables the borrow in `store`, and then returns its seats to the servers. Any host may return a borrow, and an
   * empty store is no error. If no server answers, the borrow stays disabled, and the next call completes the return.
   * If `options.signal` aborts during the call, the return continues in the background.
   *
   * @throws `BORROW_NOT_RETURNABLE` if the license does not allow the return. The borrow then stays valid; open it
   * again if its signal has aborted. `details` has its expiry as `untilMs`, and `returnableAtMs` if a return becomes
   * possible before then.
   */
  returnBorrow(store: BorrowStore, options?: AbortOptions): Promise<void>;
  /**
   * Presents the borrow in `store` to servers that may have lost it in a recovery, so that they count its seats again.
   *
   * @throws `BORROW_UNKNOWN` if the store has no borrow. `REFUSED` if the servers don't accept it. The borrow stays
   * valid then.
   */
  presentBorrow(store: BorrowStore, options?: AbortOptions): Promise<void>;
  /**
   * Uses up units of a metered feature, exactly once. Rejects like {@link Client.checkout}, with `USED_UP` if too few
   * are left. After another error, units that a server may have counted are given back if a server is reached within
   * another `controlWaitMs`.
   */
  consume(feature: Feature, options?: ConsumeOptions): Promise<Consumed>;
  /**
   * Fetches the status report through any server, with all its pools. `grantsCut` and `reservationsCut` flag incomplete
   * lists. Users and hosts are unmasked if `token` is the admin token of the server that is asked.
   */
  status(options?: StatusOptions): Promise<StatusReport>;
  /**
   * Sends an administrative request once, to any server. `token` must be valid at that server, so use `connectTo` to
   * choose one. The token signs the request and is never sent. An aborted request may still be carried out if it
   * was sent already.
   */
  admin(request: AdminRequest, token: string, options?: AbortOptions): Promise<AdminResult>;
  /**
   * Checks in all grants and closes all connections. It waits at most 2 s, or 5 s if it has to replace a silent
   * connection. It may be repeated, and rejects only if `options.signal` aborts. The client then still closes.
   */
  close(options?: AbortOptions): Promise<void>;
  /** Calls {@link Client.close}, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A client that can also book seats for jobs, as a scheduler does. */
export interface BookingClient<Feature extends string = string> extends Client<Feature> {
  /**
   * Books seats of all the features or of none, for clients that have `options.key` as their `booking` option. The
   * returned grants only reserve the seats, and permit no work. Check them in to release the booking. Rejects like
   * {@link Client.checkout}.
   */
  book(wanted: readonly FeatureRequest<Feature>[], options: BookOptions): Promise<readonly Grant[]>;
}

/** The client that {@link createClient} returns. */
export interface ProductClient<Feature extends string = string> extends BookingClient<Feature> {
  /**
   * Lists the licensed features, including expired ones, for an About box. The call takes no seat and starts no trial.
   * The list is empty with `insecure`, which verifies no license. Rejects like {@link Client.checkout}.
   */
  features(options?: AbortOptions): Promise<readonly LicensedFeature[]>;
}
