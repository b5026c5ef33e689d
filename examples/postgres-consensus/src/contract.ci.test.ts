import { describePostgres } from '@lic/support/testing/describe-postgres';
import { testConsensus } from '@lic/testkit';
import { beforeAll, describe, it } from 'vitest';
import { postgresWorld } from './testing/postgres-world.ts';

describePostgres('the contract on PostgreSQL', (cluster) => {
  let url: string;
  beforeAll(async () => {
    url = await cluster().createDatabase();
  });

  // The cases mostly wait for timeouts that are long enough for a busy machine, so several run at once.
  testConsensus(
    { describe: describe.concurrent, it },
    {
      name: 'postgres',
      capabilities: { isShared: true, canCutOff: true, canPause: true, canDelay: true, canRestore: true },
      makeWorld: () => postgresWorld(url),
    },
  );
});
