/** The timeouts of both systems. */
export interface Tuning {
  readonly name: string;
  /** lic's setting `profile`. */
  readonly profile: string;
  /** etcd draws each election timeout between `electionMs` and twice that. */
  readonly etcd: { readonly heartbeatMs: number; readonly electionMs: number };
}

/** A network between all servers and clients, and how each system is tuned for it. */
export interface Network extends Tuning {
  /** The delay that the benchmark adds to each round trip. */
  readonly roundTripMs: number;
}

export const etcdDefaults = { heartbeatMs: 100, electionMs: 1_000 };

function tunedAlike(heartbeatMs: number, electionMs: number): Tuning {
  return {
    name: `both with heartbeats every ${heartbeatMs} ms and elections after ${electionMs}–${2 * electionMs} ms`,
    profile: `{round: ${heartbeatMs}ms, electionTimeoutMin: ${electionMs}ms, electionTimeoutMax: ${2 * electionMs}ms}`,
    etcd: { heartbeatMs, electionMs },
  };
}

/** Both systems have the timeouts of the profile `lan`. */
export const equalTuning: Tuning = tunedAlike(100, 500);

/** The timeouts under which frozen leaders are compared on loopback. */
export const tunings: readonly Tuning[] = [
  { name: 'each with its defaults', profile: 'lan', etcd: etcdDefaults },
  equalTuning,
  tunedAlike(10, 100),
];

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
