import type { AdminRequest, StatusReport } from '@lic/protocol';
import type { NewBorrow } from './borrow/borrowing.ts';
import type { BorrowStore } from './borrow/stored-borrow.ts';
import type { Consumed } from './consumed.ts';
import type { Listenable } from './emitter.ts';
import type { Grant } from './grant.ts';
import type { LicensedFeature } from './licensed-features.ts';
import type { ClientEvent } from './logic/outputs.ts';
import type { BookOptions, BorrowOptions, CheckoutOptions, ConsumeOptions, FeatureRequest } from './options/options.ts';

/** Events of a client, for logs and tools. */
export type ClientEvents = { readonly [Type in ClientEvent['type']]: Extract<ClientEvent, { type: Type }> };

/** The result of an administrative request. */
export interface AdminResult {
  /** A human-readable message. */
  readonly message: string;
  /** Data that depends on the request. */
  readonly result: Readonly<Record<string, unknown>>;
}

/** The license client of a product. All its grants belong to one session at the servers. */
export interface Client extends Listenable<ClientEvents>, AsyncDisposable {
  /**
   * Takes seats of a feature. Rejects with a `DenialError` if the servers deny it, with `NO_QUORUM` or `NO_SERVER` if
   * no server was in control within `controlWaitMs`, with `NOT_COVERED` if the license does not cover the grant, with
   * the signal's reason, or with another code of `clientErrorCodes`.
   */
  checkout(feature: string, options?: CheckoutOptions): Promise<Grant>;
  /**
   * Takes seats of several features, all or none, without waiting in a queue. Resolves to the grants in the order of
   * `wanted`; each is checked in separately. Rejects like {@link Client.checkout}, with the denial of the first feature
   * that was denied.
   */
  checkoutAll(
    wanted: readonly FeatureRequest[],
    options?: Pick<CheckoutOptions, 'signal' | 'failFast'>,
  ): Promise<readonly Grant[]>;
  /** Runs `operation` under a seat: checks out before it, and checks in after it, also if it throws. */
  withLicense<Result>(
    feature: string,
    operation: (grant: Grant) => Promise<Result> | Result,
    options?: CheckoutOptions,
  ): Promise<Result>;
  /**
   * Takes seats until a time, for use without a server, and keeps them in `store`; see `openBorrow`. A store never
   * borrows twice, even after a crash. Rejects like {@link Client.checkout}, with `BORROW_EXISTS` if the store has an
   * unexpired borrow, with `BORROW_INVALID` if it is damaged, with `CLOCK_AHEAD`, and with errors of the store. If the
   * outcome is unknown, the next call for the store first returns what may have been borrowed.
   */
  borrow(feature: string, options: BorrowOptions): Promise<NewBorrow>;
  /**
   * Stops using the borrow in `store` in this process, then returns it to the servers, whichever host it is for. Also
   * resolves if there is no borrow. If the call fails, the borrow can't be used, and the next call completes the return.
   */
  returnBorrow(store: BorrowStore): Promise<void>;
  /**
   * Presents a borrow to servers that may have lost it in a recovery. Rejects with `REFUSED` if they don't accept it.
   */
  presentBorrow(store: BorrowStore): Promise<void>;
  /**
   * Uses up units of a metered feature, exactly once. Rejects like {@link Client.checkout}, with `USED_UP` if too few
   * are left. After another error, units that a server may have counted are given back if a server is reached within
   * another `controlWaitMs`.
   */
  consume(feature: string, options?: ConsumeOptions): Promise<Consumed>;
  /**
   * The report of the server in control, through any server. The asked server's admin token reveals users and hosts.
   */
  status(options?: { readonly token?: string }): Promise<StatusReport>;
  /**
   * Sends an administrative request once, to any server. `token` must be valid at that server, so use `connectTo` to
   * choose one. The token signs the request and is not sent, except to a server of version 0.0.0 that a license names.
   */
  admin(request: AdminRequest, token: string): Promise<AdminResult>;
  /** Checks in all grants and closes all connections. Waits at most 2 s, never rejects, and may be repeated. */
  close(): Promise<void>;
  /** {@link Client.close}. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A client that can also book seats for jobs, as a scheduler does. */
export interface BookingClient extends Client {
  /**
   * Books seats of all features or none, for checkouts that show `key`. The grants are the booking, not seats to work
   * under: check them in to release it. Rejects like {@link Client.checkout}.
   */
  book(wanted: readonly FeatureRequest[], options: BookOptions): Promise<readonly Grant[]>;
}

/** What `createClient` returns. */
export interface ProductClient extends BookingClient {
  /**
   * The licensed features, for an About box. It takes no seat and starts no trial. Rejects like {@link Client.checkout}.
   * Empty with `insecure`, which verifies no license.
   */
  features(): Promise<readonly LicensedFeature[]>;
}
