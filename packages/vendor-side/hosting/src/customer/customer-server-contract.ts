import type { Denial } from '@lic/core';
import type { Connection, Logger, Runtime } from '@lic/interfaces';
import type { ApiAccess } from '@lic/protocol/api';
import type { HostControls, ServerHost } from '@lic/server-app';
import type { HostedFigures } from '@lic/vendor/internal/hosting';
import type { HostedReports } from '../reports/hosted-reports.ts';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import type { ConnectionPurpose } from './client-room.ts';

/** The load of a whole process, which no single server can see. `ServerHost` describes the two values. */
export interface SharedLoad {
  readonly isOverloaded: boolean;
  readonly returnMs: number;
}

/** Deletes a running server's usage files that are older than this many days, and resolves to their number. */
export type DeleteOldUsage = (nowMs: number, keepDays: number) => Promise<number>;

/** The process's part in the daily limit of a usage record. */
export interface DailyUsageOptions {
  /** The limit without the share of the seats. */
  readonly baseBytes?: number | undefined;
  /** Called for each request that the limit postpones. */
  readonly onSlowed?: (() => void) | undefined;
}

/** What a hosting process gives the server of one customer. */
export interface CustomerServerOptions {
  /** Its `now` is the process's license time, to which rule T2 No leaps has been applied already. */
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly storage: CustomerStorage;
  readonly identity: { readonly publicKey: string; readonly privateKeyPem: string };
  readonly vendorKeys: readonly string[];
  /** The newest license file that the process has. The server installs it unless it is active. */
  readonly license: string;
  /**
   * Whether the office has recorded this start as the customer's first ever. Only then does an empty log open
   * immediately.
   */
  readonly isFirstStart: boolean;
  /**
   * The storage's `lossNoticedAtMs`. An empty log, or one that was not written since this value was set, recovers, and grants
   * nothing new until one longest hold after that time.
   */
  readonly lossNoticedAtMs: number;
  /** The process clock's `gaps`. */
  readonly timeGaps?: ServerHost['timeGaps'];
  /** The process clock's `markAtLossMs`. If it is later than `lossNoticedAtMs`, the wait counts from it. */
  readonly markAtLossMs?: number | undefined;
  /**
   * The monotonic time since which no client of this customer has reached a server. Sessions in the log whose holds have
   * passed since then are reclaimed before the server serves. Default: their holds begin with this start.
   */
  readonly silentSinceMs?: number | undefined;
  /** Default: the server is alone in its process. */
  readonly load?: SharedLoad | undefined;
  /** Sums up the usage record. Default: requests for reports fail with `NO_USAGE_RECORD`. */
  readonly reports?: Pick<HostedReports, 'open'> | undefined;
  readonly dailyUsage?: DailyUsageOptions | undefined;
  /** The web pages that may connect, as for `createServer`. */
  readonly origins?: readonly string[] | undefined;
  /** Lets the process delete old usage files, until the server calls the returned function. */
  readonly joinRetention?: ((deleteOld: DeleteOldUsage) => () => Promise<void>) | undefined;
  /** The highest ledger version that the server may use at its start. Default: the highest that it knows. */
  readonly ledgerVersionMax?: number | undefined;
  /** The same at present, since it rises once all processes are upgraded. */
  readonly presentLedgerVersionMax?: (() => number | undefined) | undefined;
  /** Default: the server issues no personal keys. */
  readonly keyIssuer?: Omit<NonNullable<ServerHost['personalKeys']>, 'keep'> | undefined;
  /** The customer moves out, so the server refuses clients everything but a backup. */
  readonly isMovingOut?: boolean | undefined;
  /** Gives the process a chance to install a newer license before a denial. It resolves within a second, and never rejects. */
  readonly beforeDenial: () => Promise<void>;
  /** Takes its place for a checkout that is queued, and so does not ask again. */
  readonly onQueued?: (() => void) | undefined;
  /** Whether the sale has ended, so that the server answers only status and admin requests. */
  readonly isLapsed?: (() => boolean) | undefined;
  /** Where the customer renews, according to the office's latest answer. */
  readonly renewUrl?: (() => string | undefined) | undefined;
  /** The office's key of the first administrator. See {@link CustomerServer.installAdminKey}. */
  readonly adminKey?: string | undefined;
  /** Gives the process a chance to install a newer such key before one is refused. It resolves as `beforeDenial` does. */
  readonly beforeUnknownKey?: (() => Promise<void>) | undefined;
  /** Called when a change of the administrators' keys is stored. */
  readonly onAdminsChanged?: (() => void) | undefined;
  /**
   * Called when the server is open for checkouts, has neither sessions nor connections with a valid key, and its budget
   * of early reclaims is full.
   */
  readonly onIdle: () => void;
  /** Called when the server can't go on, as after damage to its log. The process then stops it. */
  readonly onFailed: (error: unknown) => void;
  /** The product's version, for status. */
  readonly version?: string | undefined;
}

/** A personal key has `ended` if it was removed or replaced, or has expired. */
export type KeyValidity = 'valid' | 'ended';

/** The running server of one customer. A program's own `startServer` may leave out the optional methods. */
export interface CustomerServer {
  /** Whether the condition of `onIdle` holds now. */
  readonly isIdle: boolean;
  readonly sessions: number;
  readonly longestHoldMs: number;
  /** Whether the customer's limit allows one more connection. If it does not, the administrator gets a notice. */
  hasRoomFor?(purpose: ConnectionPurpose, personalKey?: string): boolean;
  /** Takes a connection whose access is proved, by default with the license key. Its first frame must be the hello. */
  accept(connection: Connection, personalKey?: string): void;
  /** Undefined if the ledger has no personal key with this public key. */
  validityOf?(personalKey: string): KeyValidity | undefined;
  /** The denial of any new session of this personal key. Undefined unless the key has ended. */
  denialOf?(personalKey: string): Denial | undefined;
  /** Authenticates an HTTP caller, as `ApiBackend.access` does. The rules of the customer's connections apply to it. */
  access(address: string, secret: string): Promise<ApiAccess>;
  /**
   * Installs a newer file of the vendor, without a confirmation. Resolves once it is active. `vendorKeys` replace
   * those of the start.
   */
  installLicense(text: string, vendorKeys?: readonly string[]): Promise<void>;
  /** Makes this key that of the administrator `admin`, unless that was done before. A failure is logged. */
  installAdminKey(key: string): Promise<void>;
  /** Whether the ledger has an administrator with this public key. */
  isAdministrator(publicKey: string): boolean;
  /** The use of the seats, for the vendor. */
  figures(): HostedFigures | undefined;
  /**
   * Revokes the newest surplus grants of pools that have been above their count and overdraft for a day. The office must
   * just have confirmed the active license. A failure is logged.
   */
  revokeSurplus?(): Promise<void>;
  /** Carries out an admin request for the vendor. */
  readonly administer: HostControls['administer'];
  /** Closes the connections, and releases everything. Sessions stay in the log. Never rejects. */
  stop(): Promise<void>;
}
