import type { Scheme } from '@lic/support/triad-under-test';

/** The module specifiers of the client's code, for `import()`. */
export interface ClientModules {
  readonly client: string;
  readonly tcp: string;
  readonly ws: string;
}

/** The task of one client process. */
export interface FleetTask {
  readonly modules: ClientModules;
  readonly scheme: Scheme;
  readonly servers: readonly string[];
  readonly vendorKey: string;
  readonly feature: string;
  /** The number of the first client; no two clients of a fleet have the same. */
  readonly first: number;
  readonly clients: number;
  /** The number of clients that take their first seat concurrently. */
  readonly atOnce: number;
}

/** Messages to a client process. */
export type FleetCommand =
  /** All clients take a seat, and counting starts. */
  | { readonly command: 'connect'; readonly task: FleetTask }
  /** Restarts the counts: the leader is about to die. */
  | { readonly command: 'watch' }
  | { readonly command: 'tally' };

/** Messages from a client process. Times are on the clock that all processes share. */
export type FleetEvent =
  | { readonly event: 'watching' }
  /** Sent when the process's last client gets its seat, and when the first one loses it again. */
  | { readonly event: 'all'; readonly have: boolean; readonly atMs: number }
  | { readonly event: 'tally'; readonly tally: Tally };

/** The clients' counts since the last `watch`, or since their first dial. */
export interface Tally {
  readonly clients: number;
  /** Clients without a seat at this moment. */
  readonly missing: number;
  /** Clients whose grant was lost or has ended. */
  readonly lost: number;
  /** Checkouts that failed and were retried. */
  readonly errors: number;
  /** Dials with any outcome, except those to an address without a listener. Python's count includes them. */
  readonly dials: number;
  /** The longest time for which a client's seat was unconfirmed. */
  readonly longestMs: number;
}

/** Sums the counts of several processes. */
export function addUp(tallies: readonly Tally[]): Tally {
  const sum = (count: (tally: Tally) => number): number => tallies.reduce((total, tally) => total + count(tally), 0);
  return {
    clients: sum(({ clients }) => clients),
    missing: sum(({ missing }) => missing),
    lost: sum(({ lost }) => lost),
    errors: sum(({ errors }) => errors),
    dials: sum(({ dials }) => dials),
    longestMs: Math.max(0, ...tallies.map(({ longestMs }) => longestMs)),
  };
}
