import type { CloseReason } from '@lic/interfaces';
import type { AdminRequest, WelcomeMessage } from '@lic/protocol';
import type { BorrowMessage, CheckoutMessage, ServerMessage } from '@lic/protocol/internal';
import type { KnownLicenses } from './grants/known-license.ts';

/**
 * Both clocks at one moment, ms. Leases use the monotonic clock. The wall clock decides a license's expiry, and reveals
 * a suspension.
 */
export interface Clocks {
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** A connection or a dial, numbered by the logic. */
export type LinkId = number;
/** A pending call of the product, numbered by the driver. */
export type CallId = number;

/** Who runs the servers: the vendor, for hosted seats, or the customer. */
export type ServersKind = 'hosted' | 'own';

/** Where the servers are, and who runs them. */
export interface Servers {
  /** The configured addresses, best first. */
  readonly addresses: readonly string[];
  /** The URL schemes of the addresses that may be learned from servers. */
  readonly schemes: readonly string[];
  /** Default: `own`. */
  readonly kind?: ServersKind;
}

/** Why a connection failed. */
export interface LinkFailure {
  readonly code: string;
  readonly message: string;
  /** The vendor that the license of an untrusted server names. */
  readonly vendor?: string;
}

/** The request for one feature. */
export interface WantedFeature {
  readonly feature: string;
  readonly version: string | undefined;
  readonly releasedAt?: string | undefined;
  readonly display?: string | undefined;
  readonly shareKey?: string | undefined;
  /** The user that the request is for, if the product names one. */
  readonly user?: string | undefined;
  readonly count: number;
  /** The smallest acceptable count. Default: `count`. */
  readonly countMin?: number | undefined;
  /** The booking that this request makes, if it is one. */
  readonly book?: CheckoutMessage['book'];
}

/** A checkout, borrow or consumption. */
export interface Wanted extends WantedFeature {
  readonly project?: string | undefined;
  readonly label?: string | undefined;
  /** Further features, granted together or not at all. */
  readonly more?: readonly WantedFeature[] | undefined;
  /** How long the checkout may wait in the queue, ms. With 0, it does not queue. */
  readonly waitMs: number;
  /** Whether to fail as soon as a dial to every address has failed. */
  readonly failFast?: boolean | undefined;
  /** The borrow's id and end, if the request is a borrow. */
  readonly borrow?: Pick<BorrowMessage, 'borrow' | 'ends'> | undefined;
  /** The client's id for the consumption, if the request is one. */
  readonly consumption?: string | undefined;
}

/** A request without a session. */
export type SessionlessRequest =
  | { readonly t: 'status'; readonly token?: string }
  | { readonly t: 'admin'; readonly token?: string; readonly request: AdminRequest }
  | { readonly t: 'return'; readonly borrow: string }
  | { readonly t: 'present'; readonly token: string };

/** Everything that can happen to a client. */
export type Input =
  /** Random bytes, at least `entropyBytesMin`. */
  | { readonly kind: 'entropy'; readonly bytes: Uint8Array }
  | { readonly kind: 'wake' }
  /** A dial waits for the resolver, or has stopped waiting. After a `hangUp` its lookup is `abandoned`. */
  | {
      readonly kind: 'lookup';
      readonly link: LinkId;
      readonly address: string;
      readonly state: 'started' | 'resolved' | 'failed' | 'abandoned';
    }
  /** The server's machine has accepted a dial, so there is progress, however busy the server is. */
  | { readonly kind: 'linkAccepted'; readonly link: LinkId }
  /** A dialled server is verified. Without `licenses`, its grants are not checked. */
  | {
      readonly kind: 'linkUp';
      readonly link: LinkId;
      readonly welcome: WelcomeMessage;
      readonly licenses?: KnownLicenses;
    }
  /** The results of `fetchLicense`. */
  | { readonly kind: 'licenseFetched'; readonly link: LinkId; readonly licenses: KnownLicenses }
  | { readonly kind: 'fetchFailed'; readonly link: LinkId; readonly failure: LinkFailure }
  /** `isStranger` means that the dial was accepted, and then not answered in this protocol. */
  | { readonly kind: 'linkFailed'; readonly link: LinkId; readonly failure: LinkFailure; readonly isStranger?: boolean }
  | { readonly kind: 'message'; readonly link: LinkId; readonly message: ServerMessage }
  | { readonly kind: 'linkDown'; readonly link: LinkId; readonly reason: CloseReason }
  | { readonly kind: 'checkout'; readonly call: CallId; readonly wanted: Wanted }
  /** The product aborted a checkout; the driver has rejected its promise. */
  | { readonly kind: 'abandon'; readonly call: CallId }
  | { readonly kind: 'checkin'; readonly call: CallId; readonly grant: string }
  /** The product waits until the grant has half of its lease left, or has ended. */
  | { readonly kind: 'confirm'; readonly call: CallId; readonly grant: string }
  | { readonly kind: 'ask'; readonly call: CallId; readonly body: SessionlessRequest }
  /** The product wants the client to keep a connection to the leader from now on. */
  | { readonly kind: 'watch' }
  /** As `watch`, and the product waits for that connection. */
  | { readonly kind: 'connect'; readonly call: CallId }
  /** The servers have moved. */
  | { readonly kind: 'redirect'; readonly servers: Servers }
  /** The product closes the client. `hasWaited` means that a disposal has just timed out. */
  | { readonly kind: 'close'; readonly call: CallId; readonly hasWaited?: boolean };
