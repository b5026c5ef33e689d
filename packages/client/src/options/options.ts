import type { VendorKeys } from '@lic/core';
import type { Logger, Runtime, TransportFactory } from '@lic/interfaces';
import type { BorrowStore } from '../borrow/stored-borrow.ts';

/**
 * Licenses and servers that the vendor no longer trusts, such as a leaked pair.
 *
 * Compile the lists into the product. Servers that they rule out fail with `SERVER_NOT_TRUSTED`, and borrows and local
 * licenses with `LICENSE_REVOKED`.
 */
export interface Revoked {
  /** The ids of the revoked licenses. A revoked license that another one supersedes may stay in a customer's file. */
  readonly licenses?: readonly string[];
  /** The identity keys of the revoked servers, as in `servers[].key` of a license. */
  readonly serverKeys?: readonly string[];
}

/** The options that decide which servers a client trusts. Either `vendorKey` or `insecure: true` is required. */
export type TrustOptions =
  | {
      /**
       * The vendor's public key, compiled into the product: the text in `vendor.pub` (`ed25519:…`). The client uses
       * only servers that a license signed with this key names. While you change the key, pass a list of keys.
       */
      readonly vendorKey: VendorKeys;
      /** The licenses and server keys that the product refuses. Default: none. */
      readonly revoked?: Revoked;
      readonly insecure?: false;
    }
  | {
      /**
       * Accepts any server and verifies no license. Use it only in an administrator's tool, never in a product. TLS
       * still protects the connection to the answering server, whoever runs it.
       */
      readonly insecure: true;
      readonly vendorKey?: undefined;
      readonly revoked?: undefined;
    };

/**
 * The holder of a client's seats.
 *
 * Each field has 1 to 128 characters. The servers don't verify the fields, so policy rules on them trust the client.
 */
export interface Identity {
  /** The user's name, usually the login name. */
  readonly user: string;
  /** The name of the machine on which the product runs. */
  readonly host: string;
  /**
   * The project for which the seats are used, for rules of the policy. Default: the environment variable `LIC_PROJECT`,
   * or else `LM_PROJECT`.
   */
  readonly project?: string;
  /** The name of the product, for rules of the policy. */
  readonly product?: string;
}

/**
 * A logger for the client: `console`, a pino logger, or any object with `debug`, `info`, `warn` and `error`.
 *
 * Each method gets the message first, and then the fields; pino gets them in its own order. Errors that the logger
 * throws are ignored.
 */
export type ClientLogger = Omit<Logger, 'child'> & Partial<Pick<Logger, 'child'>>;

/** Options of {@link createClient}. */
export type ClientOptions = TrustOptions & {
  /**
   * Addresses of the servers (`tls://lic1.example.com:7411`), preferred first. The client learns further addresses from
   * the servers.
   */
  readonly servers: readonly string[];
  /**
   * The name of the variable, file or dialog that `servers` comes from. Errors about the servers mention it, so that
   * the user knows what to correct. Default: the setting that `serversFrom` has read, if it made the list.
   */
  readonly serversOrigin?: string;
  /**
   * The transports to connect with, at least one: usually `[tls()]` under Node and `[wss()]` in a browser. The client
   * connects only to addresses with their schemes. `tcp()` and `ws()` also connect without TLS, which lets a user put a
   * relay between the product and the servers.
   */
  readonly transports: readonly TransportFactory[];
  /** The user and host that others see as the seats' holder, in reports and denials. */
  readonly identity: Identity;
  /**
   * The logger for failed connections (`debug`), lost seats and listeners for unknown events (`warn`), and callbacks
   * that throw (`error`). Default: nothing is logged.
   */
  readonly logger?: ClientLogger;
  /**
   * The clocks, timers and randomness to use, as for tests on virtual time. With a runtime that has no `processes`, the
   * seats of a crashed product always stay taken for their hold. Default: the platform's.
   */
  readonly runtime?: Runtime;
  /**
   * How long a call looks for a server in control, in milliseconds. It waits three times as long for a busy server that
   * has accepted the connection. Default 10 000.
   */
  readonly controlWaitMs?: number;
  /**
   * Timeout for connecting to one server and the handshake, in milliseconds. Default 5 000, and 60 000 once the
   * connection is accepted, because a server with many new clients queues their handshakes.
   */
  readonly connectTimeoutMs?: number;
  /** The name and version of the product, for the servers' logs. Default: `@lic/client`. */
  readonly agent?: string;
  /**
   * The key of a booking that a scheduler's `book` has made. Checkouts take their seats from that booking if it has
   * them. Default: the environment variable `LIC_BOOKING`. Pass `false` to use no booking.
   */
  readonly booking?: string | false;
  /**
   * Whether the client checks a seat out again after the servers have reclaimed it, as after a laptop's sleep. The
   * grant then emits `lost` and `resumed` instead of `ended`. The client tries immediately, and 10 s after each
   * failure. Default: false.
   */
  readonly retake?: boolean;
  /**
   * The `access` of a hosted record, for a tool that dials hosted seats itself. The client proves the secret on each
   * connection, which needs TLS under Node, and learns no addresses from the servers. A product calls `activate`
   * instead. Default: none.
   */
  readonly access?: { readonly id: string; readonly secret: string } | undefined;
};

/** The option of every call that waits. */
export interface AbortOptions {
  /** Ends the wait. The call then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Options of {@link Client.status}. */
export interface StatusOptions extends AbortOptions {
  /** The admin token of the server that is asked. With it, users and hosts are not masked. */
  readonly token?: string;
}

/** The options that say which seats of a feature a call requests. */
export interface SeatOptions {
  /** The lowest acceptable version of the feature. Default: any. */
  readonly version?: string;
  /**
   * The release date of the product, a date or an instant in UTC: `2026-11-24`. Needed by licenses with
   * `supportedUntil`.
   */
  readonly releasedAt?: string;
  /** The display of the user's session, for licenses that share seats by it. At most 128 characters. */
  readonly display?: string;
  /**
   * The key by which seats are shared, such as a project or document, if the license shares seats by key. At most 128
   * characters.
   */
  readonly shareKey?: string;
  /** The number of seats to take, or of units to consume. Default: 1. */
  readonly count?: number;
  /**
   * The smallest acceptable number of seats, at most `count`. If fewer than `count` are free, the grant has as many as
   * there are, and its `count` says how many. Default: `count`.
   */
  readonly countMin?: number;
}

/** The request for one feature in {@link Client.checkoutAll} or {@link BookingClient.book}. */
export interface FeatureRequest<Feature extends string = string> extends SeatOptions {
  /** The feature's name, as in the license. */
  readonly feature: Feature;
}

/**
 * The options with which a service says whom a request is for. Local licenses, trials and borrowed seats ignore them.
 */
export interface HolderOptions {
  /**
   * The user who holds the seats or uses the units, for the policy, named and shared seats, the status and reports. 1 to
   * 128 characters. The call fails with `UPGRADE_REQUIRED` if the servers don't support it. Default: `identity.user`.
   */
  readonly user?: string | undefined;
  /** The project that the use is booked to, with the same rules as `user`. Default: `identity.project`. */
  readonly project?: string | undefined;
  /**
   * Free text for finding one operation in the status and the usage record, such as a trace id. At most 256 characters.
   * It is left out if it is empty, or if the servers don't support it.
   */
  readonly label?: string | undefined;
}

/** Options of {@link Client.checkoutAll}. They apply to all its features. */
export interface CheckoutAllOptions extends HolderOptions, Pick<CheckoutOptions, 'signal' | 'failFast'> {}

/** Options of {@link Client.checkout}. */
export interface CheckoutOptions extends SeatOptions, HolderOptions {
  /**
   * How long to wait in the queue if too few seats are free, in milliseconds, up to one day. The call is then denied
   * with `WAIT_OVER`. The wait also covers servers that have not opened for checkouts yet. Default: 0, so the call is
   * denied immediately.
   */
  readonly wait?: number;
  /**
   * Whether to reject with `NO_SERVER` as soon as a connection to every address has failed, which suits a start-up
   * screen. That takes milliseconds if connections are refused, and `connectTimeoutMs` if packets are dropped. If any
   * server answers, the call still waits for an election.
   *
   * Default: false, so the call tries for `controlWaitMs`, which hides a restart of the servers.
   */
  readonly failFast?: boolean;
  /**
   * A store whose borrow supplies the seats if the checkout would fail with `NO_SERVER` or `NO_QUORUM`.
   *
   * - If the servers answer, their denial is final, and their grant takes seats in addition to the borrowed ones.
   * - The borrow is ignored unless it is valid for this host and covers the feature, `version` and `releasedAt`.
   * - With a usable borrow, `failFast` defaults to true.
   * - One client's grants together can't exceed the borrowed seats. Other processes are not counted.
   * - The grant ends when the borrow expires (`expired`) or is returned (`checkedIn`). A checkin does not return the
   *   borrow.
   */
  readonly orBorrowed?: BorrowStore;
  /**
   * A signal that cancels the checkout. The call then leaves the queue, gives back any seats that were granted
   * meanwhile, and rejects with the signal's reason. With `withLicense`, it also aborts the operation's
   * {@link Grant.signal}.
   */
  readonly signal?: AbortSignal;
  /**
   * A callback that gets the checkout's `position` in the queue while it waits, counted from 1. If the servers have not
   * opened for checkouts yet, `opensInMs` estimates the milliseconds until they do. `isAtLimit` is set if it waits for a
   * `max` rule of the policy.
   */
  readonly onQueued?: (status: {
    readonly position: number;
    readonly opensInMs?: number;
    readonly isAtLimit?: boolean;
  }) => void;
}

/** Options of {@link BookingClient.book}. */
export interface BookOptions extends Pick<CheckoutOptions, 'wait' | 'signal' | 'onQueued'> {
  /** The booking's secret key, which the job's clients pass as `booking`: 16 random bytes in base64url. */
  readonly key: string;
  /**
   * Whether to replace an equal booking that the same identity has made under this key, as a scheduler needs after a
   * restart. Default: false.
   */
  readonly takeOver?: boolean;
}

/** Options of {@link Client.consume}. `count` and `countMin` are units. */
export interface ConsumeOptions extends Omit<SeatOptions, 'display' | 'shareKey'>, HolderOptions {
  /** Aborts the call, which rejects with the signal's reason. Units used meanwhile are given back. */
  readonly signal?: AbortSignal;
}

/** Options of {@link Client.borrow}, with either `for` or `until`. */
export type BorrowOptions = Omit<SeatOptions, 'shareKey' | 'countMin'> & {
  /** The store that keeps the borrow across restarts: `fileBorrowStore` of `@lic/client/node`, or your own. */
  readonly store: BorrowStore;
  /**
   * Aborts the call. If the servers lent the seats, they are returned in the background, or by the next call for this
   * store.
   */
  readonly signal?: AbortSignal;
} & (
    | {
        /** The duration of the borrow in milliseconds, up to 366 days. */
        readonly for: number;
        readonly until?: undefined;
      }
    | {
        /** When the borrow expires, by the servers' time. */
        readonly until: Date;
        readonly for?: undefined;
      }
  );

export const connectTimeoutMsDefault = 5_000;
export const acceptedTimeoutMsDefault = 60_000;
/** The name in the servers' logs if the product gives none. */
export const agentDefault = '@lic/client';
