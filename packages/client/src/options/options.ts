import type { VendorKeys } from '@lic/core';
import type { Logger, Runtime, TransportFactory } from '@lic/interfaces';
import type { BorrowStore } from '../borrow/stored-borrow.ts';

/** Licenses and servers that the vendor no longer trusts, such as a leaked pair. Compile the lists into the product. */
export interface Revoked {
  /** The `id` of each license. */
  readonly licenses?: readonly string[];
  /** Identity keys, as `servers[].key` of a license has them. */
  readonly serverKeys?: readonly string[];
}

/** How servers are verified: one of the two is required. */
export type TrustOptions =
  /**
   * The vendor's public key, compiled into the product: the text in `vendor.pub` (`ed25519:…`). Only servers named by a
   * license that this key signed are used. Pass a list while the vendor changes the key; any key in it is accepted.
   */
  | { readonly vendorKey: VendorKeys; readonly revoked?: Revoked; readonly insecure?: false }
  /**
   * Accepts any server. For administrators' tools without a vendor key; never for a product. TLS still protects the
   * connection to the answering server, whoever runs it.
   */
  | { readonly insecure: true; readonly vendorKey?: undefined; readonly revoked?: undefined };

/** The user of the seats. The servers don't verify it: policy rules on these fields trust the client. */
export interface Identity {
  readonly user: string;
  readonly host: string;
  /** The purpose of the seats, for rules of the policy. */
  readonly project?: string;
  /** The name of the product, for rules of the policy. */
  readonly product?: string;
}

/** Where the client logs. `console` works. */
export type ClientLogger = Omit<Logger, 'child'> & Partial<Pick<Logger, 'child'>>;

/** Options of {@link createClient}. */
export type ClientOptions = TrustOptions & {
  /**
   * Addresses of the servers (`tls://lic1.example.com:7411`), preferred first. The client learns further addresses from
   * the servers.
   */
  readonly servers: readonly string[];
  /** The variable, file or dialog that `servers` is from, which errors about them name. `serversFrom` supplies it. */
  readonly serversOrigin?: string;
  /** At least one, e.g. `[tls()]`. The client connects only to addresses with their schemes. */
  readonly transports: readonly TransportFactory[];
  /** Shown in reports and denials. At most 128 characters each. */
  readonly identity: Identity;
  /** Default: silent. */
  readonly logger?: ClientLogger;
  /** Default: the platform's, of `@lic/runtime`. */
  readonly runtime?: Runtime;
  /**
   * How long a call looks for a server in control, ms. It waits three times as long for a busy server that has accepted
   * the connection. Default 10 000.
   */
  readonly controlWaitMs?: number;
  /**
   * Timeout for connecting to one server and the handshake, ms. Default 5 000, and 60 000 once the connection is
   * accepted, because a server with many new clients queues their handshakes.
   */
  readonly connectTimeoutMs?: number;
  /** Name and version of the product, for the servers' logs. */
  readonly agent?: string;
  /**
   * The key of a booking, from which checkouts take their seats if it has them. Default: the environment variable
   * `LIC_BOOKING`, which `false` ignores.
   */
  readonly booking?: string | false;
  /**
   * Takes a seat again after it was reclaimed, as after a laptop's sleep: its grant is `lost` and then `resumed`,
   * instead of `ended`. Default false.
   */
  readonly retake?: boolean;
};

/** The seats of one feature in a checkout. */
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
   * A key that the product shares seats by, such as a project or document, for licenses that do so. At most 128
   * characters.
   */
  readonly shareKey?: string;
  /** Seats. Default 1. */
  readonly count?: number;
  /**
   * The smallest acceptable number of seats, at most `count`. If fewer than `count` are free, the grant has as many as
   * there are, and its `count` says how many. Default: `count`.
   */
  readonly countMin?: number;
}

/** One of several features in a checkout. */
export interface FeatureRequest extends SeatOptions {
  readonly feature: string;
}

/** Options of {@link Client.checkout}. */
export interface CheckoutOptions extends SeatOptions {
  /**
   * How long to wait in the queue if no seat is free, or for servers that have not opened yet, ms, at most a day.
   * Default 0: denied at once.
   */
  readonly wait?: number;
  /**
   * Rejects with `NO_SERVER` as soon as a connection to every address has failed, which suits a start-up screen.
   * Default false: the call tries for `controlWaitMs`, which hides a restart of the servers.
   */
  readonly failFast?: boolean;
  /**
   * If no server can decide (`NO_SERVER`, `NO_QUORUM`), takes the seats from the borrow in this store. It must be valid
   * and cover the request. With such a borrow `failFast` is the default.
   */
  readonly orBorrowed?: BorrowStore;
  /**
   * Aborts the checkout: it leaves the queue, returns seats granted meanwhile, and rejects with the signal's reason.
   */
  readonly signal?: AbortSignal;
  /**
   * Called while the checkout waits, with its position in the queue, from 1. `opensInMs` means that the servers have
   * not opened for checkouts yet.
   */
  readonly onQueued?: (status: { readonly position: number; readonly opensInMs?: number }) => void;
}

/** Options of {@link BookingClient.book}. */
export interface BookOptions extends Pick<CheckoutOptions, 'wait' | 'signal' | 'onQueued'> {
  /** The secret that the job's checkouts show: 16 random bytes in base64url. */
  readonly key: string;
  /** Replaces an equal booking that the same identity made under this key, for a scheduler that has restarted. */
  readonly takeOver?: boolean;
}

/** Options of {@link Client.consume}. `count` and `countMin` are units. */
export interface ConsumeOptions extends Omit<SeatOptions, 'display' | 'shareKey'> {
  /** Aborts the call, which rejects with the signal's reason. Units used meanwhile are given back. */
  readonly signal?: AbortSignal;
}

/** Options of {@link Client.borrow}, with either `for` or `until`. */
export type BorrowOptions = Omit<SeatOptions, 'shareKey' | 'countMin'> & {
  /** Keeps the borrow across restarts: `fileBorrowStore` of `@lic/client/node`, or your own. */
  readonly store: BorrowStore;
  /**
   * Aborts the call. If the servers lent the seats, they are returned in the background, or by the next call for this
   * store.
   */
  readonly signal?: AbortSignal;
} & (
    | {
        /** How long, ms, at most 366 days. */
        readonly for: number;
        readonly until?: undefined;
      }
    | {
        /** In the servers' time. */
        readonly until: Date;
        readonly for?: undefined;
      }
  );

export const connectTimeoutMsDefault = 5_000;
export const acceptedTimeoutMsDefault = 60_000;
/** The name in the servers' logs if the product gives none. */
export const agentDefault = '@lic/client';
