// @module-tag long
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { type ConsensusWorld, testConsensus } from '@lic/testkit';
import { afterAll, describe, it } from 'vitest';
import { postgresWorld } from './testing/postgres-world.ts';

/** With these defaults, a crash loses each commit for which the engine has not turned `synchronous_commit` on. */
const settings = { synchronous_commit: 'off', wal_writer_delay: '10s' };

/** Cases stop and crash their database, so each takes a whole cluster, and leaves it to a later case. */
const idleClusters: PostgresCluster[] = [];

async function startCluster(): Promise<PostgresCluster> {
  const cluster = await PostgresCluster.start({ settings });
  await cluster.createDatabase('triads');
  return cluster;
}

async function makeWorld(): Promise<ConsensusWorld> {
  const cluster = idleClusters.pop() ?? (await startCluster());
  const world = await postgresWorld(cluster.url('triads'), cluster.primary);
  return {
    ...world,
    async dispose() {
      await world[Symbol.asyncDispose]();
      idleClusters.push(cluster);
    },
  };
}

describe.skipIf(whyNoPostgres !== undefined)(`the contract on PostgreSQL (${whyNoPostgres ?? 'real servers'})`, () => {
  afterAll(() => Promise.all(idleClusters.map((cluster) => cluster[Symbol.asyncDispose]())));

  // The cases mostly wait for timeouts that are long enough for a busy machine, so several run at once.
  testConsensus(
    { describe: describe.concurrent, it },
    {
      name: 'postgres',
      capabilities: {
        isShared: true,
        canCutOff: true,
        canPause: true,
        canDelay: true,
        canRestore: true,
        canBreak: true,
        canRestart: true,
        canCrash: true,
        canStepWall: true,
        canCountConnections: true,
      },
      makeWorld,
    },
  );
});
