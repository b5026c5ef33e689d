import type { ContenderClient } from '@lic/bench/contenders/contender';
import { triadClient } from '@lic/bench/contenders/triad';
import { closedLoop, type LoadOutcome } from '@lic/bench/throughput/loads';
import type { Grant } from '@lic/client';
import { quantile } from '@lic/support/quantiles';
import type { TriadUnderTest } from '@lic/support/triad-under-test';
import { watchProcess } from '../watch/process-watch.ts';

/** The quantity that grows along a curve. */
export type CurveName = 'grants' | 'clients' | 'features';

/** The measurements of a triad at one size. */
export interface Point {
  readonly curve: CurveName;
  /** The number of grants, clients or features. */
  readonly size: number;
  /** Committed commands per second: alternating checkouts and checkins. */
  readonly perSecond: number;
  readonly p99Ms: number;
  /** The leader's CPU time for each command, in microseconds. A busy machine affects it little. */
  readonly controlUs: number;
  /** The same for one standby. */
  readonly standbyUs: number;
  /** Resident memory of the leader. */
  readonly residentBytes: number;
  /** The leader's share of one CPU while all clients are idle. */
  readonly idleShare?: number;
  readonly snapshotBytes?: number;
}

/** The number of active clients. The others only hold their seats. */
const clientsAtWork = 16;
const rounds = 5;
const secondsEach = 2;

/**
 * Measures a triad in its current state: the medians of some rounds of a closed loop. `features`: the features that
 * clients check out, round-robin.
 */
export async function measureWork(
  triad: TriadUnderTest,
  features: readonly string[],
): Promise<Pick<Point, 'perSecond' | 'p99Ms' | 'controlUs' | 'standbyUs'>> {
  const clients = await Promise.all(Array.from({ length: clientsAtWork }, (_, at) => worker(triad, features, at)));
  // Warms up.
  await closedLoop(clients, secondsEach);
  const leader = await triad.healthyLeader();
  const usedMs = (isLeader: boolean): number =>
    triad.servers
      .filter(({ rank }) => (rank === leader) === isLeader)
      .reduce((sum, { pid }) => sum + (watchProcess(pid, '')?.processorMs ?? Number.NaN), 0);
  const [controlMs, standbyMs] = [usedMs(true), usedMs(false)];
  const outcomes: LoadOutcome[] = [];
  for (let round = 0; round < rounds; round++) outcomes.push(await closedLoop(clients, secondsEach));
  const commands = outcomes.reduce((sum, { perSecond }) => sum + perSecond * secondsEach, 0);
  const controlUs = (1_000 * (usedMs(true) - controlMs)) / commands;
  const standbyUs = (1_000 * (usedMs(false) - standbyMs)) / 2 / commands;
  await Promise.all(clients.map((client) => client.close()));
  const middle = (value: 'perSecond' | 'p99Ms'): number =>
    quantile(
      outcomes.map((outcome) => outcome[value]),
      0.5,
    );
  return { perSecond: middle('perSecond'), p99Ms: middle('p99Ms'), controlUs, standbyUs };
}

/** A client that takes a seat and gives it back, each time of another feature. */
async function worker(triad: TriadUnderTest, features: readonly string[], first: number): Promise<ContenderClient> {
  const client = triadClient(triad, `worker-${first}`);
  let at = first;
  let grant: Grant | undefined;
  const commit = async (): Promise<void> => {
    if (grant === undefined) {
      grant = await client.checkout(features[at % features.length] as string);
      at += clientsAtWork + 1;
    } else {
      const held = grant;
      grant = undefined;
      await held.checkin();
    }
  };
  return { commit, close: () => client.close() };
}
