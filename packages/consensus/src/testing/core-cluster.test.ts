import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { type ClusterFaults, CoreCluster } from './core-cluster.ts';

const isLong = process.env.LIC_LONG === '1';

// RAFT_SEEDS=5000 runs that many seeds for each number of servers; RAFT_SEED=… RAFT_SEEDS=1 repeats one.
const seeds = Number(process.env.RAFT_SEEDS ?? (isLong ? 300 : 20));
const first = Number(process.env.RAFT_SEED ?? (isLong ? Date.now() % 1_000_000_000 : 1));

/** Faults differ from seed to seed: what finds one bug hides another (swarm testing). */
function faultsOf(random: () => number, count: number): ClusterFaults {
  const sometimes = (most: number) => (random() < 0.5 ? 0 : random() * most);
  return {
    drop: sometimes(0.2),
    duplicate: sometimes(0.2),
    reorder: sometimes(0.5),
    crash: sometimes(0.01),
    partition: sometimes(0.01),
    slowDisk: sometimes(0.8),
    wipe: count === 1 ? 0 : sometimes(0.1),
    change: count === 1 ? 0 : sometimes(0.4),
    tickMsMax: 0.5 + random() * 3.5,
  };
}

function runSeed(count: number, seed: number): CoreCluster {
  const random = seededRandom(`${count}/${seed}`);
  const next = () => random.float();
  const window = next();
  const appends =
    window < 0.3
      ? { bytesMax: 1, entriesMax: 1, inFlightMax: 1 }
      : { bytesMax: 1_000, entriesMax: 1 + Math.floor(window * 8), inFlightMax: 1 + Math.floor(next() * 4) };
  const cluster = new CoreCluster({ count, random: next, appends });
  const faults = faultsOf(next, count);
  try {
    for (let step = 0; step < 1_500; step += 1) cluster.step(faults);
    cluster.heal();
    cluster.calm(400);
    const { leader } = cluster;
    expect(leader).toBeDefined();
    const index = cluster.propose(leader!);
    expect(index).toBeGreaterThan(0);
    cluster.calm(100);
    for (const { id, core } of cluster.members) {
      expect(core.state.applied).toBeGreaterThanOrEqual(index);
      cluster.invariants.checkMachine(id, core.commands);
    }
    return cluster;
  } catch (error) {
    throw new Error(`seed ${seed} of ${count} cores failed; repeat with RAFT_SEED=${seed} RAFT_SEEDS=1`, {
      cause: error,
    });
  }
}

describe.each([3, 5, 1])('%i cores under random faults', (count) => {
  it('keep all safety properties of Raft at every step, and recover', { tags: 'slow', timeout: 3_600_000 }, () => {
    const reached: Record<string, number> = {};
    for (let seed = first; seed < first + seeds; seed += 1) {
      for (const [name, times] of Object.entries(runSeed(count, seed).reached))
        reached[name] = (reached[name] ?? 0) + times;
    }
    // Faults that never occur prove nothing.
    const wanted = count === 1 ? ['reads'] : ['wipes', 'admissions', 'changes', 'restores', 'reads'];
    if (seeds >= 20) expect(wanted.filter((name) => reached[name] === 0)).toEqual([]);
  });
});

it.each([523_741_799, 525_277_922])('the fixed seed %i of three cores passes', (seed) => {
  runSeed(3, seed);
});

it('a seed leads the cores to the same states again', { tags: 'slow' }, () => {
  const play = (seed: number) => runSeed(3, seed).servers.map(({ core }) => [core.state, core.commands]);
  const outcome = play(1);
  expect(play(1)).toEqual(outcome);
  expect(play(2)).not.toEqual(outcome);
});
