import type { ClientsPlan } from './clients/client-costs.ts';
import type { WorkersPlan } from './clients/many-workers.ts';
import type { FailoverPlan } from './failover/failovers.ts';
import type { HostingPlan } from './hosting/hosted-seats.ts';
import type { LargeSitePlan } from './large-site/large-site.ts';
import { largeSite, tenthOf } from './large-site/site-size.ts';
import type { LedgerPlan } from './ledger/report.ts';
import type { OfficePlan } from './office/office-costs.ts';
import type { FleetPlan } from './peak-load/failover.ts';
import { coldStartLoads, failoverLoads, type PeakLoad, parseLoads } from './peak-load/loads.ts';
import type { QueuesPlan } from './queues/report.ts';
import type { SaturationPlan } from './saturation/saturated-service.ts';
import type { ServicePlan } from './scale/large-service.ts';
import type { NewVersionPlan } from './scale/new-version.ts';
import type { SizingPlan } from './scale/unit-costs.ts';
import type { ThroughputPlan } from './throughput/throughput.ts';
import type { UsagePlan } from './usage/usage-reports.ts';

/** The sizes of all parts of a run. */
export interface Plan {
  readonly throughput: ThroughputPlan;
  /** The duration of each measurement of the parts `disk`, `log` and `on-etcd`. */
  readonly seconds: number;
  readonly kills: number;
  readonly freezes: number;
  readonly regions: FailoverPlan;
  readonly lossSeconds: number;
  readonly handovers: number;
  /** `cpu` adds two minutes for each transport, and its goal is meant for 20 000 clients. */
  readonly idle: { readonly clients: number; readonly cpu: boolean };
  readonly sizing: SizingPlan;
  readonly peakLoads: readonly PeakLoad[];
  readonly fleet: FleetPlan;
  readonly coldStarts: readonly PeakLoad[];
  readonly flood: { readonly kinds: number; readonly rounds: number };
  readonly grants: { readonly count: number; readonly snapshots: number };
  readonly newVersion: NewVersionPlan;
  readonly jobs: { readonly rounds: number; readonly firstCheckouts: number };
  readonly clients: ClientsPlan;
  readonly workers: WorkersPlan;
  readonly saturation: SaturationPlan;
  readonly queues: QueuesPlan;
  readonly service: ServicePlan;
  readonly ledger: LedgerPlan;
  readonly usage: UsagePlan;
  readonly largeSite: LargeSitePlan;
  readonly office: OfficePlan;
  readonly hosting: HostingPlan;
}

const full: Plan = {
  throughput: { rounds: 15, seconds: 1, loads: [1, 16, 64, 256], perSecond: 1_000 },
  seconds: 3,
  kills: 100,
  freezes: 30,
  regions: { kills: 32, freezes: 12 },
  lossSeconds: 600,
  handovers: 30,
  idle: { clients: 20_000, cpu: true },
  sizing: { clients: 3_000, periodMs: 15_000 },
  peakLoads: failoverLoads,
  // Each client sends one heartbeat in 15 s, and learns the leader's estimate from the answer.
  fleet: { language: 'javascript', restMs: 17_000 },
  coldStarts: coldStartLoads,
  flood: { kinds: Number.POSITIVE_INFINITY, rounds: 5 },
  grants: { count: 1_000_000, snapshots: 3 },
  newVersion: { grants: 20_000, reloads: 10 },
  jobs: { rounds: 7, firstCheckouts: 20 },
  clients: { rounds: 15, cpuMsMin: 300, heartbeats: 12 },
  workers: { rounds: 5, workers: 400, turns: 20 },
  saturation: { rounds: 3, seconds: 6, callers: [200, 2_000] },
  queues: {
    seconds: 10,
    loads: [
      { callers: 300, clients: 1 },
      { callers: 9_000, clients: 1 },
      { callers: 10_000, clients: 2 },
    ],
  },
  service: { grants: 10_000, rounds: 5 },
  ledger: { grants: [1_000, 100_000, 1_000_000], rounds: 5 },
  usage: { site: 'year', rounds: 5, coldViews: 1, seconds: 20 },
  largeSite: { large: largeSite, small: tenthOf(largeSite), itemSeconds: 60, summarySeconds: 600, startSeconds: 60 },
  office: { customers: 50_000, rounds: 5 },
  // Each holder sends one heartbeat in 75 s.
  hosting: { customers: 10_000, awake: 2_000, restMs: 75_000, rounds: 7, checkouts: 100, wakeUps: 9 },
};

const quick: Plan = {
  ...full,
  throughput: { rounds: 8, seconds: 1, loads: [1, 64], perSecond: 0 },
  seconds: 1,
  kills: 20,
  freezes: 5,
  regions: { kills: 12, freezes: 8 },
  lossSeconds: 60,
  handovers: 5,
  idle: { clients: 2_000, cpu: false },
  peakLoads: parseLoads('tcp:1000,tls:400'),
  coldStarts: parseLoads('tcp:1000,tls:400'),
  flood: { kinds: 5, rounds: 1 },
  newVersion: { ...full.newVersion, reloads: 3 },
  jobs: { rounds: 2, firstCheckouts: 5 },
  clients: { rounds: 7, cpuMsMin: 200, heartbeats: 8 },
  saturation: { ...full.saturation, rounds: 1, seconds: 3 },
  service: { grants: 1_000, rounds: 3 },
  ledger: { grants: [1_000, 100_000], rounds: 3 },
  usage: { ...full.usage, site: 'full', rounds: 3, seconds: 3 },
  largeSite: { ...full.largeSite, itemSeconds: 20, summarySeconds: 120 },
  office: { customers: 5_000, rounds: 3 },
  hosting: { ...full.hosting, customers: 1_000, awake: 200 },
};

/** The run for docs/internals/benchmarks.md and docs/run/sizing.md. */
const docs: Plan = {
  ...quick,
  throughput: { rounds: 7, seconds: 0.5, loads: full.throughput.loads, perSecond: 0 },
  freezes: 11,
  handovers: 10,
  idle: { clients: 3_000, cpu: false },
  peakLoads: parseLoads('tls:2000'),
  grants: { ...full.grants, snapshots: 0 },
  ledger: { ...full.ledger, grants: [100_000, 1_000_000] },
  office: full.office,
  hosting: full.hosting,
};

/** Only shows that every part works. Its figures mean nothing. */
const tiny: Plan = {
  throughput: { rounds: 1, seconds: 0.05, loads: [1, 64], perSecond: 0 },
  seconds: 0.1,
  kills: 2,
  freezes: 1,
  regions: { kills: 2, freezes: 2 },
  lossSeconds: 1,
  handovers: 1,
  idle: { clients: 20, cpu: false },
  sizing: { clients: 20, periodMs: 100 },
  peakLoads: parseLoads('tls:20'),
  fleet: { ...full.fleet, restMs: 0 },
  coldStarts: parseLoads('tls:20'),
  flood: { kinds: 1, rounds: 1 },
  grants: { count: 1_000, snapshots: 0 },
  newVersion: { grants: 100, reloads: 1 },
  jobs: { rounds: 1, firstCheckouts: 1 },
  clients: { rounds: 1, cpuMsMin: 10, heartbeats: 0.1 },
  workers: { rounds: 1, workers: 10, turns: 1 },
  saturation: { rounds: 1, seconds: 0.2, callers: [16] },
  queues: { seconds: 1, loads: [{ callers: 300, clients: 1 }] },
  service: { grants: 20, rounds: 1 },
  ledger: { grants: [1_000], rounds: 1 },
  usage: { site: 'small', rounds: 1, coldViews: 1, seconds: 0.1 },
  largeSite: {
    ...quick.largeSite,
    large: { ...tenthOf(tenthOf(largeSite)), days: 70 },
    small: undefined,
    startSeconds: 0,
  },
  office: { customers: 100, rounds: 1 },
  hosting: { customers: 20, awake: 4, restMs: 100, rounds: 1, checkouts: 5, wakeUps: 3 },
};

export const plans = { full, quick, docs, tiny } as const;

export type PlanName = keyof typeof plans;
