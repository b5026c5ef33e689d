/** A network between all servers and clients, and how each system is tuned for it. */
export interface Network {
  readonly name: string;
  /** The delay that the benchmark adds to each round trip. */
  readonly roundTripMs: number;
  /** lic's timing, as its manual advises. */
  readonly profile: 'lan' | 'wan';
  readonly etcd: { readonly heartbeatMs: number; readonly electionMs: number };
}

/** etcd has a tenth of its default times. */
export const loopback: Network = {
  name: 'loopback',
  roundTripMs: 0,
  profile: 'lan',
  etcd: { heartbeatMs: 10, electionMs: 100 },
};

/** etcd's page "Tuning" advises a heartbeat of about one round trip, and an election timeout of at least ten. */
export const regions: Network = {
  name: 'round trip of 50 ms',
  roundTripMs: 50,
  profile: 'wan',
  etcd: { heartbeatMs: 50, electionMs: 500 },
};
