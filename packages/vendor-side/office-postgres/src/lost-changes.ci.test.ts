import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PgBouncer, whyNoPgBouncer } from '@lic/support/pgbouncer';
import { PostgresCluster, type PostgresServer, whyNoPostgres } from '@lic/support/postgres';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { describe, expect, it, onTestFinished } from 'vitest';
import { marksFolder, marksKept } from './marks.ts';
import { create, databaseOf, keysOf, open, record, unavailable } from './testing/sample-store.ts';
import { servedOffice } from './testing/served-office.ts';

const whyNot = whyNoPostgres ?? whyNoPgBouncer;
const lacking = unavailable('is missing changes that lic has already seen');

/** A primary and its standby, with the empty database `office`. */
async function pair({ isSynchronous }: { readonly isSynchronous: boolean }) {
  const cluster = await PostgresCluster.start();
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  const standby = await cluster.addStandby({ isSynchronous });
  const { primary } = cluster;
  return {
    primary,
    standby,
    directory: cluster.directory,
    url: await cluster.createDatabase('office'),
    /** Stops the standby once it has all changes so far. */
    async cutOffStandby(): Promise<void> {
      const position = await primary.sql('select pg_current_wal_lsn()');
      const hasIt = `select pg_last_wal_replay_lsn() >= '${position}'`;
      await until('the standby has caught up', async () => (await standby.sql(hasIt)) === 't');
      await standby.kill();
    },
    /** Promotes the standby that was cut off. */
    async failOver(): Promise<void> {
      await primary.kill();
      await standby.start();
      await standby.promote();
    },
  };
}

const only = (url: string, { port }: PostgresServer): string => `${url}?host=127.0.0.1&port=${port}`;

describe.skipIf(whyNot !== undefined)(`an old primary that boots again (${whyNot ?? 'real servers'})`, () => {
  it('is never used again, and a new process takes the newer one', async () => {
    const { primary, standby, url } = await pair({ isSynchronous: true });
    const serve = await servedOffice(url);
    const running = await serve();
    const idle = open(url);
    await primary.kill();
    await standby.promote();
    // This process sees the new primary before that has a change which the old one lacks.
    await keysOf(idle, 'acme');
    const key = await running.sell('acme');
    const machine = await running.activate(key);
    await primary.start();
    await primary.configure('synchronous_standby_names', '');

    // The old primary is the first host, and the first to answer.
    standby.freeze();
    const starting = serve({ url: `${url}?connect_timeout=60&application_name=starting` });
    const asked = `select sessions from pg_stat_database where datname = 'office'`;
    await until('the old primary has answered', async () => (await primary.sql(asked)) !== '0');
    standby.thaw();
    for (const service of [await starting, running]) {
      await service.activate(key);
      await until('the service names both', async () => (await service.health()) === '200 primaries');
    }

    await standby.kill();
    await expect(running.refresh(machine)).rejects.toMatchObject(unavailable('is an older primary'));
    await expect(record(idle, 'acme', 'key')).rejects.toMatchObject(unavailable('is an older primary'));
    await until('the service says so', async () => (await running.health()) === '503 behind');
    await standby.start();
    await primary.kill();
    await until('the service is healthy', async () => (await running.health()) === '200');
    await running.refresh(machine);
  });

  it('is not taken while the newer one has no free connection, or for a restore of that one', {
    tags: 'long',
  }, async () => {
    const { primary, standby, url, directory } = await pair({ isSynchronous: true });
    const first = await create(url);
    await first.exclusively(() => first.restoreWatch.write({}));
    await first.close();
    await standby.promote();
    await standby.run('pg_dump', '-Fc', '-f', directory.at('dump'), 'office');
    await standby.run('pg_restore', '--clean', '-d', 'office', directory.at('dump'));
    const writer = open(only(url, standby));
    await record(writer, 'acme', 'newer');
    await writer.close();

    await standby.sql('alter database office connection limit 0');
    const store = open(`${url}?connect_timeout=0.5`);
    const keys = keysOf(store, 'acme');
    const sessions = `select sessions from pg_stat_database where datname = 'office'`;
    const before = Number(await primary.sql(sessions));
    await Promise.race([keys, until('a third search', async () => Number(await primary.sql(sessions)) > before + 2)]);
    await standby.sql('alter database office connection limit -1');
    expect(await keys).toEqual(['newer']);

    await standby.kill();
    await expect(keysOf(store, 'acme')).rejects.toMatchObject(unavailable('is an older primary'));
  });

  it('is refused together with its successor if nothing shows which is the newer', async () => {
    const { primary, standby, url } = await pair({ isSynchronous: true });
    await create(url);
    await primary.sql('revoke execute on function pg_control_checkpoint from public', 'office');
    await standby.promote();
    await expect(keysOf(open(url), 'acme')).rejects.toMatchObject(unavailable('it is unclear which is newer'));
    await primary.kill();
    await record(open(url), 'acme', 'key');
  });
});

describe.skipIf(whyNot !== undefined)(`a failover that loses commits (${whyNot ?? 'real servers'})`, () => {
  it('stops each process that has seen them, until a primary has them', async () => {
    const { primary, standby, url, cutOffStandby, failOver } = await pair({ isSynchronous: false });
    const serve = await servedOffice(url);
    const writer = await serve();
    const reader = await serve();
    const machine = await writer.activate(await writer.sell('early'));
    await cutOffStandby();
    const key = await writer.sell('late');
    await reader.refresh(machine);
    await failOver();

    for (const service of [writer, reader]) {
      await expect(service.activate(key)).rejects.toMatchObject(lacking);
      await expect(service.refresh(machine)).rejects.toMatchObject(lacking);
      await expect(record(service.store, 'other', 'key')).rejects.toMatchObject(lacking);
      expect(await service.health()).toBe('503 behind');
    }
    await expect(serve(), 'a restart does not hide the loss').rejects.toMatchObject(lacking);
    await expect(record(open(url), 'other', 'key'), 'nor does a command').rejects.toMatchObject(lacking);
    const accepting = open(only(url, standby));
    accepting.acceptLosses();
    expect(await accepting.restoreWatch.read(), 'no process records a restore automatically').toEqual({});

    await primary.start();
    await reader.activate(key);
    await (await serve()).activate(key);
    await until('the service names both', async () => (await writer.health()) === '200 primaries');

    // Once both primaries have changes of their own, only the vendor can choose.
    await record(accepting, 'other', 'key');
    await expect.poll(() => writer.health()).toMatch(/^503 primaries store/);
    await expect(writer.refresh(machine)).rejects.toMatchObject(unavailable('each has changes that the other lacks'));
    await standby.kill();
    await writer.refresh(machine);
  });

  it('is named while the old primary is silent, and is not a loss if it only concerns checks of the health', {
    tags: 'long',
  }, async () => {
    const { primary, standby, url, cutOffStandby } = await pair({ isSynchronous: false });
    const serve = await servedOffice(url);
    const checked = await serve();
    const writer = await serve();
    await cutOffStandby();
    expect(await checked.health()).toBe('200');
    await writer.sell('late');
    primary.freeze();
    writeFileSync(join(standby.path, 'postgresql.auto.conf'), '');
    await standby.start();
    await standby.promote();

    await checked.sell('next');
    await expect(keysOf(writer.store, 'late')).rejects.toMatchObject(lacking);
    expect(await writer.health()).toBe('503 behind');
  });

  it('is noticed behind a pooler, however many changes follow, until one service declares a restore', async () => {
    const { primary, standby, cutOffStandby, failOver } = await pair({ isSynchronous: false });
    await using pooler = await PgBouncer.start(primary);
    const url = pooler.url('office');
    const serve = await servedOffice(url);
    const running = await serve();
    const earlyKey = await running.sell('early');
    const machine = await running.activate(earlyKey);
    await cutOffStandby();
    await running.sell('late');
    await failOver();
    await pooler.switchTo(standby);

    const unaware = open(url);
    for (let n = 0; n < 50; n++) await record(unaware, 'other', `key${n}`);
    await expect(running.refresh(machine)).rejects.toMatchObject(lacking);
    await expect(running.sell('next')).rejects.toMatchObject(lacking);
    await expect(record(unaware, 'other', 'last')).rejects.toMatchObject(lacking);

    await serve({ isRestored: true });
    await record(unaware, 'other', 'last');
    await record(open(url), 'other', 'new');
    await running.refresh(machine);
    await expect(running.activate(earlyKey, 'second')).rejects.toMatchObject({ code: 'NEEDS_CLERK' });
    await running.activate(await running.sell('next'));

    // The pooler leads to the old primary, whose data is from before the restore.
    await primary.start();
    await pooler.switchTo(primary);
    await expect(running.refresh(machine)).rejects.toMatchObject(unavailable('is an older primary'));
  });
});

describePostgres('a process that remembers changes', (cluster) => {
  const addMark = (url: string, number: number) =>
    cluster().primary.sql(
      `insert into lic_documents values ('${marksFolder}', '${String(number).padStart(15, '0')}-1-other', '')`,
      databaseOf(url),
    );
  const removeMarks = (url: string) =>
    cluster().primary.sql(`delete from lic_documents where folder = '${marksFolder}'`, databaseOf(url));

  it('goes on after a restart, and after a pg_restore of older data', async () => {
    const { primary, directory } = cluster();
    const url = await cluster().createDatabase();
    const store = await create(url);
    await record(store, 'acme', 'dumped');
    await primary.run('pg_dump', '-Fc', '-f', directory.at('dump'), databaseOf(url));
    await record(store, 'acme', 'later');
    await primary.kill();
    await primary.start();
    expect(await keysOf(store, 'acme')).toEqual(['dumped', 'later']);

    await primary.run('pg_restore', '--clean', '-d', databaseOf(url), directory.at('dump'));
    await record(store, 'acme', 'restored');
    expect(await keysOf(store, 'acme')).toEqual(['dumped', 'restored']);
  });

  it('makes backups while it takes changes', async () => {
    const store = await create(await cluster().createDatabase());
    const changes = Array.from({ length: 300 }, (_, n) => record(store, `c${n % 8}`, `key${n}`));
    for (let n = 0; n < 30; n++) await store.export(async () => {});
    await Promise.all(changes);
    expect((await store.journal()).customers.size).toBe(8);
  });

  it('does not take the loss of a restore for another restore', async () => {
    const url = await cluster().createDatabase();
    const first = await create(url);
    const declare = (id: string) =>
      first.exclusively(() => first.restoreWatch.write({ restore: { id, at: first.now(), isApproved: false } }));
    await declare('one');
    const before = await cluster().primary.sql('select restore from lic_office', databaseOf(url));
    await declare('two');
    const later = open(url);
    await keysOf(later, 'acme');

    await cluster().primary.sql(`update lic_office set restore = '${before}'`, databaseOf(url));
    await removeMarks(url);
    await expect(keysOf(later, 'acme')).rejects.toMatchObject(lacking);
    later.acceptLosses();
    expect(await keysOf(later, 'acme')).toEqual([]);
  });

  it('tells later processes of a loss on a running server, but not in a copy of the database', async () => {
    const { primary, directory } = cluster();
    const url = await cluster().createDatabase();
    const store = await create(url);
    await record(store, 'acme', 'key');
    await removeMarks(url);
    await expect(keysOf(store, 'acme')).rejects.toMatchObject(lacking);
    await store.close();
    await expect(keysOf(open(url), 'acme')).rejects.toMatchObject(lacking);

    await primary.run('pg_dump', '-Fc', '-f', directory.at('dump'), databaseOf(url));
    await primary.run('pg_restore', '--clean', '-d', databaseOf(url), directory.at('dump'));
    expect(await keysOf(open(url), 'acme')).toEqual(['key']);
  });

  it('stops no other office that appears at its address', async () => {
    const { primary } = cluster();
    const url = await cluster().createDatabase();
    const otherUrl = await cluster().createDatabase();
    const store = await create(url);
    const other = await create(otherUrl);
    await other.exclusively(() => other.restoreWatch.write({}));
    await other.close();
    await record(store, 'acme', 'key');
    await primary.sql(`drop database ${databaseOf(url)} with (force)`);
    await primary.sql(`alter database ${databaseOf(otherUrl)} rename to ${databaseOf(url)}`);

    await expect(keysOf(store, 'acme')).rejects.toMatchObject(lacking);
    expect(await keysOf(open(url), 'acme')).toEqual([]);
  });

  it('goes on when old marks are pruned, but not if it knows of a loss', async () => {
    const url = await cluster().createDatabase();
    const idle = await create(url);
    await record(idle, 'acme', 'key');
    await addMark(url, 2 * marksKept - 1);
    const busy = open(url);
    await record(busy, 'other', 'key');
    expect(await busy.list(marksFolder)).toHaveLength(2);
    expect(await keysOf(idle, 'acme')).toEqual(['key']);

    await removeMarks(url);
    await expect(keysOf(idle, 'acme')).rejects.toMatchObject(lacking);
    await addMark(url, 9 * marksKept);
    await expect(keysOf(idle, 'acme')).rejects.toMatchObject(lacking);
  });
});
