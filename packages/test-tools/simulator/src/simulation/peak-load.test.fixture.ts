import { generateSchedule, type Schedule } from './schedule.ts';

/** The CPU time of each operation on a server with one CPU. The TLS handshake dominates. */
const costs = { acceptMs: 2, frameMs: 0.05, kibibyteMs: 0.01, commandMs: 0.5 };

/** Options of a run in which every seat is taken. */
export interface PeakLoadOptions {
  readonly clients: number;
  /**
   * The number of real clients that each simulated one represents. It costs the servers as much as all of them
   * together. Up to 25, a handshake takes at most half a round.
   */
  readonly each: number;
  readonly seconds: number;
  /** Default: 3. With one server, a client has only one address to dial. */
  readonly servers?: 1 | 3;
  readonly faults?: readonly (Pick<Schedule['faults'][number], 'kind' | 'atMs' | 'lastsMs'> & {
    readonly server?: Schedule['faults'][number]['server'];
  })[];
}

/** Servers of profile `lan`, one client for each seat, and two more active clients. Only latencies are random. */
export function peakLoad({ clients, each, seconds, servers = 3, faults = [] }: PeakLoadOptions): Schedule {
  const { plan } = generateSchedule(1, seconds);
  return {
    seed: 1,
    seconds,
    plan: {
      ...plan,
      servers,
      features: [{ name: 'compare', version: '1.0', count: 4, leaseSeconds: 20 }],
      held: [{ name: 'desk', version: '1.0', count: clients, leaseSeconds: 20 }],
      settings: { leaseMs: 20_000, drift: 0.01, marginMs: 1_000, allowShortLeases: false, borrowMarginMs: 1_000 },
      timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 },
      raft: { witnessWaitMs: 500 },
      failback: 'sticky',
      isNew: true,
      sync: { minMs: 0.5, maxMs: 1 },
      latency: { minMs: 0.1, maxMs: 0.5 },
      grantsPerClient: 1,
      think: { minMs: 100, maxMs: 1_000 },
      hold: { minMs: 100, maxMs: 3_000 },
      waitMsMax: 0,
      travellers: 0,
      jobs: 0,
      metered: [],
      consumers: 0,
      costs: {
        acceptMs: each * costs.acceptMs,
        frameMs: each * costs.frameMs,
        kibibyteMs: each * costs.kibibyteMs,
        commandMs: each * costs.commandMs,
      },
    },
    clients: [1, 2],
    faults: faults.map((fault, at) => ({ id: at + 1, server: 'in-control', ...fault })),
    actions: [],
  };
}
