import type { MemoryNetwork, SeededRandom, VirtualWorld } from '@lic/testkit';
import type { ClusterServer } from '../cluster/cluster-server.ts';
import type { Plan } from '../simulation/plan.ts';
import type { Product } from '../workload/product.ts';
import type { Disturbance, FaultTracker } from './fault-tracker.ts';

/** The targets of faults. */
export interface FaultTools {
  readonly world: VirtualWorld;
  readonly network: MemoryNetwork;
  readonly plan: Plan;
  readonly servers: readonly ClusterServer[];
  readonly products: () => readonly Product[];
  readonly tracker: FaultTracker;
  /** Starts a server's process on its disk's current contents. */
  readonly boot: (server: ClusterServer) => void;
  /** Reports a dead client, so that another replaces it. */
  readonly clientDied: (product: Product) => void;
}

/** The target and the duration of a fault, and the random source for its other details. */
export interface FaultChoice {
  readonly id: number;
  readonly server: ClusterServer;
  readonly lastsMs: number;
  readonly random: SeededRandom;
}

/** Ends a fault. */
export type Undo = () => void;

/** An injected fault: its text for the trace, and how it ends. */
export interface Injected {
  readonly what: string;
  readonly disturbs?: Disturbance;
  readonly undo?: Undo;
  /** Its duration, ms. Default: as generated. */
  readonly lastsMs?: number;
  /** Whether the next reclaim ends it early. */
  readonly endsInReclaim?: boolean;
  /** A follow-up fault, injected once its condition holds. */
  readonly followedBy?: TriggeredFault;
}

/** A fault that waits for a certain state. It returns undefined until then. */
export interface TriggeredFault {
  readonly waitFor: () => Injected | undefined;
}

/** Injects one fault. Returns undefined if that is not possible now. */
export type FaultInjector = (choice: FaultChoice) => Injected | TriggeredFault | undefined;

/** All hosts: servers and clients. */
export function hostsOf({ servers, products }: FaultTools): readonly string[] {
  return [...servers, ...products()].map(({ name }) => name);
}

/** A running client, if any. */
export function someProduct({ products }: FaultTools, random: SeededRandom): Product | undefined {
  const all = products();
  return all.length === 0 ? undefined : random.pick(all);
}

/** The leader, if any. */
export function leaderOf(servers: readonly ClusterServer[]): ClusterServer | undefined {
  return servers.find(({ state }) => state === 'in-control');
}

/** A duration that is long enough for a failover and a reclaim after it. */
export function longEnoughMs(plan: Plan, random: SeededRandom): number {
  const leaseMs = 1_000 * Math.max(...plan.features.map(({ leaseSeconds = 1 }) => leaseSeconds));
  const { drift, marginMs } = plan.settings;
  return leaseMs * (1 + drift) + marginMs + (1 + random.float()) * plan.timing.electionTimeoutMaxMs;
}
