import { PgBouncer, whyNoPgBouncer } from '@lic/support/pgbouncer';
import { PostgresCluster, postgresPassword } from '@lic/support/postgres';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { expect, it, onTestFinished } from 'vitest';
import { type Database, firstLease, type Swap } from './database.ts';
import { openPostgres } from './postgres.ts';

const record = Buffer.of(1);

function open(url: string, timeoutMs?: number): Database {
  const database = openPostgres(url, timeoutMs);
  onTestFinished(() => database.close());
  return database;
}

function appending(index: number): Swap {
  const lease = { ...firstLease, stamp: String(index), index };
  const entries = [{ index, term: 1, kind: 'command', data: Buffer.of(index) }] as const;
  return { expectedStamp: index === 1 ? '' : String(index - 1), lease, entries };
}

async function expectAllCallsToWork(database: Database): Promise<void> {
  expect(await database.join(record)).toEqual(record);
  for (const index of [1, 2]) expect(await database.swap(appending(index))).toBe(true);
  const snapshot = { index: 2, termId: '', members: [], state: record };
  await database.save(snapshot, 1);
  expect(await database.load()).toEqual(snapshot);
  expect(await database.read(0)).toMatchObject({ lease: { index: 2 }, entries: appending(2).entries });
}

describePostgres(
  'the database',
  (cluster) => {
    it('needs no right to create tables once they exist', async () => {
      const url = await cluster().createDatabase('limited');
      const { primary } = cluster();
      await primary.sql(`create role app login password '${postgresPassword}'`);
      const limited = open(url.replace('//lic:', '//app:'));
      await expect(limited.join(record)).rejects.toMatchObject({ code: 'CONSENSUS_REFUSED' });
      await open(url).join(record);
      await primary.sql('grant select, insert, update, delete on all tables in schema public to app', 'limited');
      await expectAllCallsToWork(limited);
    });

    it("uses TLS, and checks the server's certificate", async () => {
      const url = `${await cluster().createDatabase('secure')}?sslmode=verify-full`;
      await expect(open(url).join(record)).rejects.toThrow('certificate');
      await expectAllCallsToWork(open(`${url}&sslrootcert=${cluster().directory.at('ca.pem')}`));
      const sessions =
        "select distinct ssl from pg_stat_ssl join pg_stat_activity using (pid) where datname = 'secure'";
      expect(await cluster().primary.sql(sessions)).toBe('t');
    });

    it('verifies a remote server unless the URL states a mode', async () => {
      // This spelling of the loopback address counts as remote.
      const url = (await cluster().createDatabase('remote')).replace('127.0.0.1', '[::ffff:127.0.0.1]');
      await expect(open(url).join(record)).rejects.toThrow('sslrootcert=FILE');
      const misnamed = `${url}?sslrootcert=${cluster().directory.at('ca.pem')}`;
      await expect(open(misnamed).join(record)).rejects.toThrow('sslmode=verify-ca');
      await expectAllCallsToWork(open(`${misnamed}&sslmode=verify-ca`));
    });

    it('works behind PgBouncer in its own schema, and writes with synchronous_commit on', async ({ skip }) => {
      skip(whyNoPgBouncer !== undefined, whyNoPgBouncer);
      const { primary } = cluster();
      await cluster().createDatabase('pooled');
      await primary.sql('alter database pooled set synchronous_commit = off');
      await primary.sql('create schema triad authorization lic', 'pooled');
      await using pooler = await PgBouncer.start(primary);
      const url = `${pooler.url('pooled')}?search_path=triad`;
      await open(url).read(0);
      const checks = ['lic_triad', 'lic_lease', 'lic_log', 'lic_snapshot'].map(
        (table) => `alter table triad.${table} add check (current_setting('synchronous_commit') = 'on') not valid`,
      );
      await primary.sql(checks.join(';'), 'pooled');
      await expectAllCallsToWork(open(url));
      // The second client meets the sessions that the first has used.
      expect(await open(url).swap(appending(3))).toBe(true);
    });

    it('acknowledges no write that its synchronous standby lacks, and follows a failover', async () => {
      await using replicated = await PostgresCluster.start();
      const { primary } = replicated;
      await primary.sql('alter role lic set synchronous_commit = off; alter role lic set client_min_messages = error');
      const url = await replicated.createDatabase();
      const standby = await replicated.addStandby();
      const hostsUrl = url.replace('@', `@127.0.0.1:${standby.port},`);
      const database = open(hostsUrl);
      await database.join(record);
      const waitingFor = (event: string): Promise<string> =>
        primary.sql(`select pid from pg_stat_activity where '${event}' in (wait_event, wait_event_type)`);

      await standby.kill();
      const cancelled = Promise.allSettled([database.swap(appending(1))]);
      const pid = await until('the commit waits', async () => (await waitingFor('SyncRep')) || undefined);
      await primary.sql(`select pg_cancel_backend(${pid})`);
      expect(await cancelled).toMatchObject([{ reason: { message: expect.stringContaining('standby') } }]);

      const impatient = open(hostsUrl, 1_000);
      await expect(impatient.swap(appending(2))).rejects.toThrow('no answer within 1 s');
      await expect(impatient.swap(appending(2))).rejects.toThrow();
      // Followers don't see the write, and retries leave no sessions behind.
      expect((await database.read(0)).lease.index).toBe(1);
      await until('no session waits for a lock', async () => (await waitingFor('Lock')) === '');

      await standby.start();
      await until('the repeated swap succeeds', () => impatient.swap(appending(2)));
      await primary.kill();
      await standby.promote();
      expect((await until('the new primary answers', () => database.read(0))).entries).toHaveLength(2);
      expect(await database.swap(appending(3))).toBe(true);
    });
  },
  { hasTls: true },
);
