import type { SecureContextOptions } from 'node:tls';
import { LicError } from '@lic/interfaces';

/** Options of `etcd`. */
export interface EtcdOptions {
  /** The client addresses of all members, `http://host:2379` or `https://…`, so that any of them may fail. */
  readonly endpoints: readonly string[];
  /**
   * Prefix of this triad's keys, since many triads may share one cluster. Letters, digits, `.`, `_`, `-` and `/`.
   * Default `lic`.
   */
  readonly namespace?: string;
  /** For a cluster with authentication: a user with read and write access to the namespace. */
  readonly user?: { readonly name: string; readonly password: string };
  /**
   * For `https:` addresses, with Node's names: `ca` unless it is a public one, `cert` and `key` if the cluster requires
   * a certificate.
   */
  readonly tls?: Pick<SecureContextOptions, 'ca' | 'cert' | 'key' | 'passphrase'>;
  readonly limits?: Partial<EtcdLimits>;
}

/** Limits and timeouts of the engine; each has its unit in its name. */
export interface EtcdLimits {
  /**
   * How long a server stays leader without contact to etcd, unless another server notices earlier. A shorter outage of
   * etcd causes no change of leader. At least 2, etcd's minimum for leases.
   */
  readonly leaseSeconds: number;
  /**
   * The minimum time that a member gets to answer before the next one is asked. It grows if answers have been slow, and
   * doubles after each round of all members.
   */
  readonly attemptMs: number;
  /** How long the leader may take to answer a challenge. */
  readonly challengeMs: number;
  /** A snapshot is written after this many entries, once the log is as large as the previous snapshot. */
  readonly snapshotEntries: number;
  /** … or after this many bytes of commands. */
  readonly snapshotBytes: number;
  /** Entries before a snapshot that stay in the log, so that a server that was away for a moment needs no snapshot. */
  readonly keepEntries: number;
  /** Bytes of commands in flight; more are refused as `BUSY`. */
  readonly inFlightBytesMax: number;
  /** Commands in flight; more are refused as `BUSY`. */
  readonly inFlightMax: number;
}

export const etcdDefaults: EtcdLimits = {
  leaseSeconds: 5,
  attemptMs: 150,
  challengeMs: 150,
  snapshotEntries: 16_384,
  snapshotBytes: 64 * 1024 * 1024,
  keepEntries: 2_000,
  inFlightBytesMax: 16 * 1024 * 1024,
  inFlightMax: 65_536,
};

/** Options with defaults filled in. */
export interface EtcdSettings extends Required<Pick<EtcdOptions, 'namespace'>>, Pick<EtcdOptions, 'user' | 'tls'> {
  readonly endpoints: readonly URL[];
  readonly limits: EtcdLimits;
}

/** Fills in defaults. Throws `OPTION_INVALID`. */
export function settingsOf(options: EtcdOptions): EtcdSettings {
  // A program in JavaScript may pass anything.
  const endpoints: unknown = (options as EtcdOptions | undefined)?.endpoints;
  if (!Array.isArray(endpoints)) throw invalid('endpoints must be a list such as ["http://etcd1:2379"]');
  const { namespace = 'lic', user, tls } = options;
  if (options.endpoints.length === 0) throw invalid('endpoints is empty; list all members of the cluster');
  if (!/^[\w.-]+(\/[\w.-]+)*$/.test(namespace))
    throw invalid(
      `namespace is "${namespace}"; it may contain only letters, digits, ".", "_" and "-", with "/" as a separator`,
    );
  const limits = { ...etcdDefaults, ...options.limits };
  for (const [name, value] of Object.entries(limits))
    if (!Number.isSafeInteger(value) || value < (name === 'keepEntries' ? 0 : 1))
      throw invalid(`${name} is ${value}; it must be a positive whole number`);
  return {
    endpoints: options.endpoints.map(endpointOf),
    namespace,
    limits,
    ...(user && { user }),
    ...(tls && { tls }),
  };
}

function endpointOf(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol) || url.host === '')
    throw invalid(`the endpoint "${text}" is not of the form http://host:2379 or https://host:2379`);
  return url;
}

function invalid(message: string): LicError {
  return new LicError('OPTION_INVALID', `options of the etcd engine: ${message}`);
}
