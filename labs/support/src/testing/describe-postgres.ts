import { afterAll, beforeAll, describe } from 'vitest';
import { PostgresCluster, type PostgresOptions, whyNoPostgres } from '../postgres.ts';

/** Declares tests that share a cluster. They are skipped with a reason if PostgreSQL is not installed. */
export function describePostgres(
  name: string,
  body: (cluster: () => PostgresCluster) => void,
  options?: PostgresOptions,
): void {
  describe.skipIf(whyNoPostgres !== undefined)(
    whyNoPostgres === undefined ? name : `${name} (${whyNoPostgres})`,
    () => {
      let cluster: PostgresCluster;
      beforeAll(async () => {
        cluster = await PostgresCluster.start(options);
      });
      afterAll(() => cluster?.[Symbol.asyncDispose]());
      body(() => cluster);
    },
  );
}
