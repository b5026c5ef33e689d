import { openSharedStorage } from '@lic/hosting';
import { testHostingStorage, testSharedStore } from '@lic/hosting/internal/testing/vitest';
import { silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import { PgBouncer, whyNoPgBouncer } from '@lic/support/pgbouncer';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { afterAll, beforeAll, describe, onTestFinished } from 'vitest';
import { ageBy, open, sessionOn } from './testing/sample-store.ts';

describePostgres('hosted seats in PostgreSQL', (cluster) => {
  /** All tests use one database, since a new schema costs less. */
  const emptied = async () => {
    const session = sessionOn(cluster().primary, 'seats');
    await session.unsafe('drop schema public cascade; create schema public authorization lic');
    return session;
  };
  const worldAt = async (url: string) => {
    const session = await emptied();
    // Both processes find no tables, and one of them creates them.
    const [store, other] = await Promise.all([open(url), open(url)]);
    return { store, other, pass: async (ms: number) => void (await session.unsafe(ageBy(ms))) };
  };
  beforeAll(async () => {
    await cluster().createDatabase('seats');
    // The store must not rely on the default.
    await cluster().primary.sql(`alter role lic set default_transaction_isolation = 'serializable'`);
  });

  testSharedStore('PostgreSQL', () => worldAt(cluster().url('seats')));

  describe.skipIf(whyNoPgBouncer !== undefined)(whyNoPgBouncer ?? 'in transaction mode', () => {
    let pooler: PgBouncer;
    beforeAll(async () => {
      pooler = await PgBouncer.start(cluster().primary);
    });
    afterAll(() => pooler?.[Symbol.asyncDispose]());
    testSharedStore('PgBouncer', () => worldAt(pooler.url('seats')));
  });

  testHostingStorage('PostgreSQL', async () => {
    await emptied();
    const openStorage = async () => {
      const opened = await openSharedStorage(await open(cluster().url('seats')), { runtime, logger: silentLogger });
      onTestFinished(() => opened.close());
      return opened;
    };
    const storage = await openStorage();
    return { storage, reopen: () => storage.close().then(openStorage) };
  });
});
