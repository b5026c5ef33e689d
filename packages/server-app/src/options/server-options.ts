import type { LedgerSettings, LedgerVersionRange, ServerIdentity, VendorKeys } from '@lic/core';
import type {
  ConsensusFactory,
  ConsensusTiming,
  FileSystem,
  Logger,
  LogStore,
  Runtime,
  SharedConsensus,
  SignatureScheme,
  TransportFactory,
} from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import type { HttpApiFactory, Site } from '@lic/protocol/api';
import type { UsageReader } from '@lic/usage';
import type { LimitedOptions } from '../edge/client-limits.ts';
import type { AlertOptions } from './alert-options.ts';
import type { DirectoryOptions } from './directory-options.ts';
import type { ServerHost } from './server-host.ts';
import type { ServerMeter } from './server-meter.ts';
import type { SignInOptions } from './sign-in-options.ts';

/** Addresses that override those of the license, which binds only the key (docs/reference/configuration.md, Keys). */
export interface ServerAddresses {
  /** The server's name in the license. */
  readonly name: string;
  /**
   * The addresses that peers and clients dial, e.g. `['tls://10.0.0.1:7411', 'wss://10.0.0.1:7412']`. Peers use the
   * first with a scheme that they know.
   */
  readonly addresses: readonly string[];
}

/** Where a server keeps its usage record. */
export interface UsageOptions {
  readonly fileSystem: FileSystem;
  /** A directory that holds nothing else. It is created if it is missing. */
  readonly folder: string;
  /** Summarises the record for queries. Default: those queries are refused. */
  readonly reader?: UsageReader | undefined;
  /** How many days files are kept. Default: forever. */
  readonly keepDays?: number;
  /** The longest time from the first unsigned line until the record is signed, ms. Default: 10 minutes. */
  readonly signAfterMs?: number;
}

/** Locks that all processes of a machine share. They are released when the process ends, however it ends. */
export interface HostLocks {
  /** Takes the lock, unless this object holds it already. Returns false if another object holds it. */
  acquire(name: string): Promise<boolean>;
  /** Releases all locks, and takes no more. Never rejects. */
  close(): Promise<void>;
}

/** Something that a vendor's audit must see. */
export interface Incident {
  /** The code of the notice about it. */
  readonly code: string;
  /** The usage record keeps the first 1 000 characters. */
  readonly text: string;
}

/** Incidents that are noticed outside the server. */
export interface IncidentSource {
  /** The next incident that is not in the usage record yet. Called every few seconds. */
  pending(): Incident | undefined;
  /** Called once the log has the incident. From then on, `pending` must not return it. */
  onRecorded(incident: Incident): Promise<void>;
}

/** The complete options of a server, with the defaults filled in. All plug-ins are given as contracts. */
export type ServerOptions = DiskServerOptions | SharedServerOptions;

/** A server with its log on a disk of its own. One or three form a triad. */
export interface DiskServerOptions extends CommonServerOptions {
  readonly consensus: ConsensusFactory;
  /** Must not be open. */
  readonly store: LogStore;
  readonly host?: undefined;
}

/** A server with its log in a shared service. Any number of the license's servers may run. */
export interface SharedServerOptions extends CommonServerOptions {
  readonly consensus: SharedConsensus;
  readonly store?: undefined;
  /** The process that hosts this server beside many others. Default: the server is on its own. */
  readonly host?: ServerHost | undefined;
}

/** The options of all servers. */
export interface CommonServerOptions extends LimitedOptions {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly transports: readonly TransportFactory[];
  /** Answers HTTP requests at the addresses whose transport takes them. Default: they are refused. */
  readonly http?: HttpApiFactory;
  /** The signature scheme of the identity keys: Ed25519. */
  readonly scheme: SignatureScheme;
  /** This server's identity: the key that the license names, and its machine. */
  readonly identity: ServerIdentity & { readonly privateKeyPem: string };
  /**
   * Ensures that only one process on this machine serves with an identity that the license binds to the machine. Closed
   * when the server stops. Default: no such check.
   */
  readonly hostLocks?: HostLocks;
  /** The vendor's public key as text, or several: each of them may have signed a license that is loaded. */
  readonly vendorKey: VendorKeys;
  /** Reads the license file, at the start and for a reload. */
  readLicense(): Promise<string>;
  /**
   * Writes the active license into the license file (guarantee M2 Active license). Default: the
   * file is left alone.
   */
  writeLicense?(text: string): Promise<void>;
  /** Addresses to bind; port 0 takes a free one. */
  readonly listen: readonly string[];
  /**
   * Lets the TLS addresses also accept clients and servers without TLS, until all have switched. Clients are then given
   * the TLS form of the addresses that the license or `servers` lists without TLS. Default: false.
   */
  readonly acceptsPlain?: boolean;
  /**
   * Origins of the web pages that may connect and administer, e.g. `https://app.example.com`. Their host names are also
   * accepted in the `Host` header on ports without TLS. `*` admits every page and host, but not for administration.
   * Default: only the pages of the triad's own servers. May be a getter: it is read each time.
   */
  readonly origins?: readonly string[] | undefined;
  /** Further notices of this server, and the free space of its disk. Called for each report. */
  notices?(): readonly Notice[];
  diskFreeBytes?(): number | undefined;
  /** Further incidents for the usage record. Default: none. */
  readonly incidents?: IncidentSource;
  /**
   * Makes a small write durable on the disk of the log. It is timed while the log is idle. Default: a slow disk is
   * noticed with the log's next write.
   */
  readonly probeDisk?: () => Promise<void>;
  /** Whether a certificate is invalid that this server needs for new connections to its triad or its shared log. */
  isLockedOut?(): boolean;
  /** Returns the advice to show for a notice about this server or the licenses, for example with its files' paths. */
  adviceFor?(notice: Notice): string;
  /** Answers the query `site`. Default: it lists no triad. */
  site?(): Promise<Site>;
  /**
   * Whether status reports show the servers' addresses that refuse connections. Default: false. They always show an
   * address that has stopped answering.
   */
  readonly checksAddresses?: boolean;
  /** Where notices are sent. Called each time, so the result may change. Default: nowhere. */
  alerts?(): AlertOptions;
  /**
   * Where the members of directory groups come from. Called each time: another object means new settings, and starts a
   * sync. Default: a policy can't name a directory group.
   */
  directory?(): DirectoryOptions | undefined;
  /** Notified of commits, denials and leader changes, for metrics. Default: nothing is measured. */
  readonly meter?: ServerMeter;
  readonly servers?: readonly ServerAddresses[];
  /** Started with `--new`: no client can hold seats from before this triad. */
  readonly isNew: boolean;
  /** Whether `start` retries after a transient error, such as a full disk, instead of rejecting. Default: true. */
  readonly retriesStart?: boolean | undefined;
  /** Where the usage record is kept. Default: nowhere. */
  readonly usage?: UsageOptions;
  /** The token that admin requests need. May be a getter: it is read each time. */
  readonly adminToken: string;
  /** May be a getter: it is read each time. Default: there is no sign-in, only secrets. */
  readonly signIn?: SignInOptions | undefined;
  /** Whether everybody sees who holds seats, in status and denials. Default: only administrators. */
  readonly areNamesPublic?: boolean;
  readonly timing: ConsensusTiming;
  /** The initial replicated settings, used when the triad forms. */
  readonly settings: LedgerSettings;
  /**
   * Each of these replaces the setting in the log once all servers want the same value. They take precedence over
   * `settings` when the triad forms. May be a getter: it is read each time. Default: the log's settings stay.
   */
  readonly wantedSettings?: Partial<LedgerSettings> | undefined;
  /**
   * `auto`: leadership returns to the best-ranked server; `sticky`: it stays with the current leader. Default `auto`.
   */
  readonly failback?: 'auto' | 'sticky';
  /**
   * How long a better-ranked server must have been healthy before leadership returns to it, ms. Default 100 rounds
   * (`lan`: 10 s).
   */
  readonly failbackAfterMs?: number;
  /**
   * Keeps the triad at its active ledger version, so that its servers can be rolled back to an earlier release. A new
   * triad still starts at the newest version. May be a getter: it is read each time. Default: false.
   */
  readonly holdUpgrade?: boolean | undefined;
  /**
   * The ledger versions that this server knows. Default: all that it implements. For tests of upgrades, and for a host,
   * whose `max` rises once all its processes are upgraded.
   */
  readonly ledgerVersions?: LedgerVersionRange;
  /**
   * How long it takes to reconnect one client, ms. Default: 2, and 8 with TLS. Lets a simulation model a reconnect
   * storm with few clients.
   */
  readonly returnMsOfClient?: number;
  /** The process id and the product's version, for status. */
  readonly pid?: number;
  readonly version?: string;
}
