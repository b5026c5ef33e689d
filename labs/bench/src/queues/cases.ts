/** What makes a commit slow. The round trip is that between any two hosts. */
export interface Site {
  readonly name: string;
  readonly roundTripMs: number;
  readonly syncMs: number;
}

export const sites: readonly Site[] = [
  { name: 'a round trip of 0 ms', roundTripMs: 0, syncMs: 1 },
  { name: 'a round trip of 50 ms', roundTripMs: 50, syncMs: 1 },
  { name: 'syncs of 90 ms', roundTripMs: 0, syncMs: 90 },
];

export const seats = 100;
export const operationMs = 200;

/** Callers who check out again as soon as they have checked in. They are divided among `clients` clients. */
export interface Load {
  readonly callers: number;
  readonly clients: number;
}

/** One run of the program `queues`. */
export type QueueCase =
  | ({ readonly kind: 'saturated'; readonly site: Site; readonly seconds: number } & Load)
  | { readonly kind: 'burst'; readonly site: Site };

export interface SaturatedResult {
  /** In virtual time. */
  readonly operationsPerSecond: number;
  /** Real CPU time of the three servers, the clients and the simulation together. */
  readonly cpuMsPerOperation: number;
}

export interface BurstResult {
  /** From the job's checkin until no checkout is queued. The length of the run if that never happens. */
  readonly drainMs: number;
  readonly timedOut: number;
}
