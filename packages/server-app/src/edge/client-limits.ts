import { limits } from '@lic/overload';

/**
 * Limits of the resources that clients share. The defaults suit a terminal server or a build farm behind one address.
 */
export interface ClientLimits {
  /** The maximum number of concurrent sessions from one address. */
  readonly sessionsPerAddress: number;
  /**
   * The maximum number of checkouts from one address that wait for one feature. The queue of a feature has at most
   * 50 000 entries.
   */
  readonly waitingPerAddress: number;
  /** The maximum number of requests in flight on one connection. Further requests wait. */
  readonly requestsPerConnection: number;
  /** The maximum size of the unread answers of all clients together, in characters. */
  readonly unreadChars: number;
}

/** The part of a server's options that overrides these limits. */
export interface LimitedOptions {
  /**
   * The configured limits; an absent limit has its default. They are read at each use, since the configuration may be
   * reloaded.
   */
  readonly clientLimits?: Partial<ClientLimits>;
}

/** The limit that is currently active. */
export function clientLimit({ clientLimits }: LimitedOptions, name: keyof ClientLimits): number {
  return clientLimits?.[name] ?? limits.quotas[name];
}
