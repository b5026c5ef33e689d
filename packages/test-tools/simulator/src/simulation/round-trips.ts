import type { Latency, SeededRandom } from '@lic/testkit';
import type { Feature } from '../cluster/cluster-license.ts';
import type { Plan } from './plan.ts';

/** Round trips from one rack to two continents, ms. */
const roundTripsMs = [0.2, 2, 20, 50, 100, 200];

/** Generates the round trip between two hosts: one of the typical ones, or up to half of it less. */
export function generateRoundTripMs(random: SeededRandom): number {
  return Math.max(0.2, random.pick(roundTripsMs) * random.pick([1, 1 - random.float() / 2]));
}

/** The latency of each direction of a link with this round trip, with a jitter of a tenth. */
export function latencyOfRoundTrip(roundTripMs: number): Latency {
  return { minMs: 0.45 * roundTripMs, maxMs: 0.5 * roundTripMs };
}

/** Share of the seeds whose hosts stand in regions, and the share of those whose servers are unequally far apart. */
const regionsShare = 0.3;
const unequalShare = 0.6;
/** The longest round trip that the short timeouts of some plans allow, ms. */
const nearMsMax = 100;

const pairs: readonly [number, number][] = [
  [1, 2],
  [1, 3],
  [2, 3],
];

/**
 * In some runs each link has a steady round trip of its own, from 0.2 to 200 ms. Clients are as far away as the
 * farthest servers. Over long distances the run gets the timeouts of profile `lan`, which are the shortest that a
 * server can have.
 */
export function withRegions(plan: Plan, random: SeededRandom): Plan {
  if (!random.chance(regionsShare)) return plan;
  const links = pairs.map((ranks) => ({ ranks, ms: generateRoundTripMs(random) }));
  const longestMs = Math.max(...links.map(({ ms }) => ms));
  const nearer = random.chance(unequalShare) ? links.filter(({ ms }) => ms < longestMs) : [];
  return {
    ...plan,
    latency: latencyOfRoundTrip(longestMs),
    nearer: nearer.map(({ ranks, ms }) => ({ ranks, latency: latencyOfRoundTrip(ms) })),
    ...(longestMs > nearMsMax
      ? { timing: { roundMs: 100, electionTimeoutMinMs: 500, electionTimeoutMaxMs: 1_000 } }
      : {}),
  };
}

/**
 * The shortest lease that can't expire before its first renewal, without any fault. A lease counts from the checkout's
 * sending (guarantee L1 Lease). Real leases last 10 s or more.
 */
export function usableLeaseSecondsMin({ latency, sync, timing, hasReloads }: Plan): number {
  const roundTripMs = 2 * latency.maxMs;
  const commitMs = roundTripMs + sync.maxMs;
  // A checkout waits for a second commit if the window of appends is full.
  const checkoutMs = roundTripMs + 2 * commitMs;
  const heartbeatMs = timing.roundMs + 2 * roundTripMs;
  // A planned transfer is no fault. If it cuts that heartbeat off, the client resumes at the new leader.
  const resumeMs = roundTripMs + commitMs;
  // Neither is a license with a new signer, for which the leader closes the connection (guarantee C2 Verified
  // licenses). The client then dials a standby, and the leader after it. Each welcome takes two round trips.
  const reconnectMs = hasReloads ? 4 * roundTripMs : 0;
  return Math.ceil((checkoutMs + heartbeatMs + reconnectMs + resumeMs) / 1_000);
}

/** Lengthens the leases that are shorter than {@link usableLeaseSecondsMin}. */
export function withUsableLeases(plan: Plan, features: readonly Feature[]): Feature[] {
  const secondsMin = usableLeaseSecondsMin(plan);
  return features.map((one) =>
    (one.leaseSeconds ?? secondsMin) < secondsMin ? { ...one, leaseSeconds: secondsMin } : one,
  );
}

/** The latency of a link while no fault slows it down. */
export function usualLatency(
  plan: Plan,
  servers: readonly { readonly name: string; readonly rank: number }[],
  link: { readonly from: string; readonly to: string },
): Latency {
  const ends = servers.filter(({ name }) => name === link.from || name === link.to).map(({ rank }) => rank);
  return plan.nearer?.find(({ ranks }) => ranks.every((rank) => ends.includes(rank)))?.latency ?? plan.latency;
}
