import type { RaftOptions } from '@lic/consensus';
import { licenseFeatureSchema } from '@lic/core/internal';
import type { SeededRandom } from '@lic/testkit';
import * as z from 'zod';
import type { Feature } from '../cluster/cluster-license.ts';
import { type ActionKind, type FaultKind, usualActions, usualFaults } from '../faults/fault-kinds.ts';
import { generateCovering } from '../workload/covering.ts';
import { attributeKinds } from '../workload/identities.ts';
import { generateNamed, generateTerms } from '../workload/terms.ts';

const ms = z.number().min(0);
/** A range of milliseconds, from which each value is generated separately. */
const rangeMsSchema = z.strictObject({ minMs: ms, maxMs: ms });

/** How long a borrowed seat stays taken after the borrow has expired. It exceeds the error of a laptop's clock. */
const borrowMarginMs = 1_000;

/** Settings of a run that its seed generates before it begins. */
export const planSchema = z.strictObject({
  servers: z.union([z.literal(1), z.literal(3)]),
  features: z.array(licenseFeatureSchema).min(1),
  settings: z.strictObject({
    leaseMs: ms,
    drift: z.number(),
    marginMs: ms,
    allowShortLeases: z.boolean(),
    borrowMarginMs: ms.default(borrowMarginMs),
  }),
  timing: z.strictObject({
    roundMs: ms,
    electionTimeoutMinMs: ms,
    electionTimeoutMaxMs: ms,
    heartbeat: z.strictObject({ intervalMs: ms, timeoutMs: ms }).optional(),
  }),
  /** The servers that lack `timing.heartbeat`, as during a rolling upgrade. */
  ranksWithoutHeartbeat: z.array(z.int()).optional(),
  raft: z.record(z.string(), z.number()),
  failback: z.enum(['auto', 'sticky']),
  failbackAfterMs: ms,
  /** See `ServerOptions`. With so few clients, leases are extended only if each takes long to reconnect. */
  returnMsOfClient: ms.optional(),
  /** Whether the operator reloads licenses, some of which have another signer. Leases must then outlast a reconnect. */
  hasReloads: z.boolean().optional(),
  /** Started `--new`: checkouts open immediately. */
  isNew: z.boolean(),
  sync: rangeMsSchema,
  /** The latency of one direction of each link. */
  latency: rangeMsSchema,
  /** The links between two servers, by their ranks, that are faster than `latency`. */
  nearer: z.array(z.strictObject({ ranks: z.tuple([z.int(), z.int()]), latency: rangeMsSchema })).optional(),
  /** Grants that one client takes simultaneously. */
  grantsPerClient: z.int().min(1),
  think: rangeMsSchema,
  hold: rangeMsSchema,
  /** The longest that a checkout waits in the queue. */
  waitMsMax: ms,
  /** The number of machines that the products share, each with one user. 0: each process has a machine of its own. */
  machines: z.int().min(0).default(0),
  /** The number of laptop users, who borrow. */
  travellers: z.int().min(0).default(0),
  /** The number of jobs whose seats are booked at a time. */
  jobs: z.int().min(0).default(0),
  /** Metered features of every license, and the number of products that use each. */
  metered: z.array(licenseFeatureSchema).default([]),
  consumers: z.int().min(0).default(0),
  /** Further features of every license. Each of their seats has a client that keeps it. */
  held: z.array(licenseFeatureSchema).default([]),
  /** CPU time that servers need. Default: none. */
  costs: z.strictObject({ acceptMs: ms, frameMs: ms, kibibyteMs: ms, commandMs: ms }).optional(),
  /** The attributes that products send besides user and host. */
  says: z.array(z.enum(attributeKinds)).default([]),
});

export type Plan = z.infer<typeof planSchema>;
export type RangeMs = z.infer<typeof rangeMsSchema>;

/** The parameters that a schedule is generated from: the frequency of faults and actions, and the number of clients. */
export interface Profile {
  readonly clients: number;
  readonly faults: readonly FaultKind[];
  /** The time between two faults. */
  readonly faultEvery: RangeMs;
  /** How long a temporary fault lasts. */
  readonly faultLasts: RangeMs;
  readonly actions: readonly ActionKind[];
  readonly actionEvery: RangeMs;
}

/** Share of the seeds whose license has one server. */
const aloneShare = 0.08;
/** Share of the seeds without faults. */
const calmShare = 0.15;
/** Share of the seeds whose products share machines. */
const sharedMachinesShare = 0.5;
/** Share of the seeds with travellers. */
const travelShare = 0.4;
/** Share of the seeds with jobs. */
const jobsShare = 0.3;
/** Share of the seeds with a metered feature. */
const meteredShare = 0.35;
/** Share of the seeds with tens of clients. */
const manyClientsShare = 0.08;

/**
 * Generates a plan. Small batches, windows and snapshots make rare interleavings common. Each seed enables only some
 * options (swarm testing), because a run with all of them seldom makes progress.
 */
export function generatePlan(random: SeededRandom): Plan {
  const roundMs = random.pick([50, 100]);
  // A separate generator, as for terms and some actions, so that a change here does not change the rest of a seed's
  // run.
  const says = random.fork('says');
  const travels = random.fork('travels');
  const travellers = travels.chance(travelShare) ? travels.between(1, 2) : 0;
  const features = generateFeatures(random);
  const meters = random.fork('meters');
  const jobs = random.fork('jobs');
  const machines = random.fork('machines');
  const isMetered = meters.chance(meteredShare);
  return {
    servers: random.chance(aloneShare) ? 1 : 3,
    features: travellers > 0 ? lending(features) : features,
    settings: {
      leaseMs: random.pick([2_000, 4_000]),
      drift: 0.01,
      marginMs: random.pick([50, 100, 300]),
      allowShortLeases: true,
      borrowMarginMs,
    },
    timing: { roundMs, electionTimeoutMinMs: roundMs * 5, electionTimeoutMaxMs: roundMs * 10 },
    raft: generateRaft(random),
    failback: random.pick(['auto', 'sticky']),
    failbackAfterMs: random.pick([500, 2_000, 10_000]),
    isNew: random.chance(0.8),
    sync: random.pick([
      { minMs: 0, maxMs: 1 },
      { minMs: 1, maxMs: 10 },
      { minMs: 5, maxMs: 60 },
    ]),
    latency: random.pick([
      { minMs: 0.1, maxMs: 0.5 },
      { minMs: 1, maxMs: 5 },
      { minMs: 1, maxMs: 60 },
    ]),
    grantsPerClient: random.between(1, 3),
    think: { minMs: 0, maxMs: random.pick([200, 1_000, 4_000]) },
    hold: { minMs: 0, maxMs: random.pick([300, 3_000, 20_000]) },
    waitMsMax: random.pick([0, 2_000, 10_000]),
    machines: machines.chance(sharedMachinesShare) ? machines.between(1, 3) : 0,
    travellers,
    jobs: jobs.chance(jobsShare) ? jobs.between(1, 3) : 0,
    metered: isMetered ? [generateMetered(meters)] : [],
    consumers: isMetered ? meters.between(1, 3) : 0,
    held: [],
    says: attributeKinds.filter(() => says.chance(0.7)),
  };
}

/** Generates which faults and actions of the operator occur, and how often. */
export function generateHabits(random: SeededRandom): Profile {
  const share = random.chance(calmShare) ? 0 : random.pick([0.15, 0.3, 0.5]);
  return {
    clients: random.chance(manyClientsShare) ? random.between(12, 40) : random.between(2, 6),
    faults: usualFaults.filter(() => random.chance(share)),
    faultEvery: { minMs: 50, maxMs: random.pick([1_000, 3_000, 8_000]) },
    faultLasts: { minMs: 10, maxMs: random.pick([500, 3_000, 8_000]) },
    actions: [
      ...usualActions.filter(() => random.chance(0.4)),
      ...(random.fork('policy').chance(0.5) ? (['policy', 'policy'] as const) : []),
      ...(random.fork('ask').chance(0.3) ? (['ask'] as const) : []),
    ],
    actionEvery: { minMs: 0, maxMs: random.pick([3_000, 6_000, 12_000]) },
  };
}

const names = ['compare', 'merge', 'build', 'report'];

/** Share of the licenses whose features have only count, version and lease. */
const plainShare = 0.3;

/** Generates the features of a license, also for reloads. */
export function generateFeatures(random: SeededRandom): Feature[] {
  const leases = [1, 1, 2, 4];
  const terms = random.fork('terms');
  const features = names.slice(0, random.pick([1, 2, 2, 2, 3, 4])).map((name, at) => ({
    name,
    version: `${at + 1}.0`,
    count: random.between(1, 4),
    leaseSeconds: random.pick(leases),
  }));
  const drawn = terms.chance(plainShare) ? features : generateTerms(terms, features);
  return [...generateCovering(random.fork('covering'), drawn), ...generateNamed(random.fork('named'))];
}

/** Few units, so that they are used up; or enough for the run. */
function generateMetered(random: SeededRandom): Feature {
  const overdraft = random.pick([0, 0, 3]);
  return {
    name: 'render',
    version: '1.0',
    count: random.pick([10, 40, 1_000]),
    metered: random.pick(['day', 'month', 'once']),
    ...(overdraft === 0 ? {} : { overdraft }),
  };
}

/** If there are travellers, most features can be borrowed and have enough seats. */
function lending([first, ...others]: readonly Feature[]): Feature[] {
  const count = first!.count === 'uncounted' ? first!.count : first!.count + 3;
  return [{ ...first!, count, borrow: { longestSeconds: 5, countMax: 3 } }, ...others];
}

function generateRaft(random: SeededRandom): RaftOptions & Record<string, number> {
  return {
    snapshotEntries: random.pick([5, 10, 20, 1_000]),
    keepEntries: random.pick([0, 5, 100]),
    witnessWaitMs: random.pick([500, 2_000]),
    appendEntriesMax: random.pick([1, 1, 5, 1_000]),
    appendsInFlightMax: random.pick([1, 2, 8]),
  };
}

/** Picks a random duration from a range. */
export function pickMs(random: SeededRandom, { minMs, maxMs }: RangeMs): number {
  return minMs + random.float() * (maxMs - minMs);
}
