// @module-tag long
import { PgBouncer, whyNoPgBouncer } from '@lic/support/pgbouncer';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { until } from '@lic/support/waiting';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Database, firstLease, reasonOf } from './database.ts';
import { openPostgres } from './postgres.ts';

const whyNot = whyNoPostgres ?? whyNoPgBouncer;
const record = Buffer.of(1);
const lease = { ...firstLease, stamp: 'written' };

function open(url: string, timeoutMs?: number): Database {
  const database = openPostgres(url, timeoutMs);
  onTestFinished(() => database.close());
  return database;
}

/** A primary and its synchronous standby, each behind a PgBouncer. The URL lists the standby's first. */
async function pooledCluster() {
  const cluster = await PostgresCluster.start();
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await cluster.createDatabase('triad');
  const { primary } = cluster;
  const standby = await cluster.addStandby();
  const primaryPooler = await PgBouncer.start(primary);
  onTestFinished(() => primaryPooler[Symbol.asyncDispose]());
  const standbyPooler = await PgBouncer.start(standby);
  onTestFinished(() => standbyPooler[Symbol.asyncDispose]());
  const url = primaryPooler.url('triad').replace('@', `@${new URL(standbyPooler.url('triad')).host},`);
  return { primary, standby, primaryPooler, standbyPooler, url };
}

describe.skipIf(whyNot !== undefined)(`hosts that each have a PgBouncer (${whyNot ?? 'real servers'})`, () => {
  it.each(['stops too', 'keeps running'])("finds the promoted standby if the primary's PgBouncer %s", async (fate) => {
    const { primary, standby, primaryPooler, url } = await pooledCluster();
    // A PgBouncer without a server holds a statement until it times out.
    const database = open(url, 2_000);
    // From now on, the standby's PgBouncer tells each new client that its server is a standby.
    await until('the tables exist', () => database.join(record));

    await primary.kill();
    if (fate === 'stops too') await primaryPooler[Symbol.asyncDispose]();
    await standby.promote();

    await until('the write succeeds', () => database.swap({ expectedStamp: '', lease, entries: [] }));
    expect((await open(url).read(0)).lease).toEqual(lease);
  });

  it('never reads from a standby behind a PgBouncer that it has known as the primary', async () => {
    const { primary, standby, primaryPooler, standbyPooler, url } = await pooledCluster();
    const database = open(url);
    await database.join(record);

    await primaryPooler.switchTo(standby);
    await expect(database.read(0)).rejects.toThrow('is a standby');
    const reason = await database.read(0).catch(reasonOf);
    expect(reason).toMatch(/^127.0.0.1:\d+ is a standby; 127.0.0.1:\d+ is a standby$/);

    await standbyPooler.switchTo(primary);
    expect((await database.read(0)).lease).toEqual(firstLease);
  });
});
