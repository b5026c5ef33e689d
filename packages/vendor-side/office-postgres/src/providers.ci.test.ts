import { cpSync, existsSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { inTool } from '@lic/support/cache';
import { PgBouncer, whyNoPgBouncer } from '@lic/support/pgbouncer';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { copyOffice } from '@lic/vendor';
import { expect, it } from 'vitest';
import { create, databaseOf, gate, keysOf, open, record } from './testing/sample-store.ts';
import { servedOffice } from './testing/served-office.ts';

/** PostgreSQL 14, where tooling/ci/conda-programs.mjs installs it. */
const oldPostgres = inTool('postgres14');

describePostgres('a rented database', (cluster) => {
  it('works behind PgBouncer in transaction mode', async ({ skip }) => {
    skip(whyNoPgBouncer !== undefined, whyNoPgBouncer);
    await using pooler = await PgBouncer.start(cluster().primary);
    const [url, target] = [await cluster().createDatabase(), await cluster().createDatabase()];
    const serve = await servedOffice(pooler.url(databaseOf(url)));
    const services = [await serve(), await serve()];
    const lives = services.flatMap((service, at) =>
      Array.from({ length: 20 }, async (_, n) =>
        service.refresh(await service.activate(await service.sell(`c${at}-${n}`))),
      ),
    );
    expect(new Set((await Promise.all(lives)).map(({ licenseId }) => licenseId)).size).toBe(40);
    for (const service of services) expect(await service.health()).toBe('200');

    const [from, to] = [url, target].map((one) => open(pooler.url(databaseOf(one))));
    expect(from && to && (await copyOffice(from, to, { move: true }))).toMatchObject({ customers: 40 });
  });

  it('works for a role that may call no function of the write-ahead log', async () => {
    const url = await cluster().createDatabase();
    await cluster().primary.sql(
      `do $$ declare name regprocedure; begin
         for name in select oid from pg_proc where proname ~ '^pg_.*(wal|logical|replication|control_(checkpoint|recovery))'
         loop execute format('revoke execute on function %s from public', name); end loop;
       end $$`,
      databaseOf(url),
    );
    const service = await (await servedOffice(url))({ isRestored: true });
    const key = await service.sell('acme');
    await service.activate(key);
    await service.refresh(await service.activate(key));
    expect(await service.health()).toBe('200');
    expect(await service.store.warnings()).toEqual([expect.stringContaining('fsync')]);
  });

  it('lets a process wait until another has closed its idle connections', async () => {
    const url = await cluster().createDatabase();
    const first = await create(url);
    const signer = gate();
    const held = Array.from({ length: 16 }, (_, n) => first.exclusively(signer.wait, `first${n}`));
    await until('the first process has its connections', () => signer.waiting === 16);
    await cluster().primary.sql(`alter database ${databaseOf(url)} connection limit 12`);

    const second = open(`${url}?connect_timeout=1`);
    const burst = Promise.all(Array.from({ length: 40 }, (_, n) => record(second, `second${n}`, 'key')));
    signer.open();
    await Promise.all([burst, ...held]);
    expect(await keysOf(second, 'second39')).toEqual(['key']);
  });

  it('gets no more connections than pool_max_conns', async () => {
    const url = await cluster().createDatabase();
    await (await create(url)).close();
    const store = open(`${url}?pool_max_conns=6&application_name=limited`);
    const signer = gate();
    const changes = Array.from({ length: 20 }, (_, n) => store.exclusively(signer.wait, `c${n}`));
    await until('the changes have their connections', () => signer.waiting === 4);
    await Promise.all(Array.from({ length: 20 }, () => keysOf(store, 'acme')));
    const backends = `select count(*) from pg_stat_activity where application_name = 'limited'`;
    expect(Number(await cluster().primary.sql(backends))).toBeLessThanOrEqual(6);
    signer.open();
    await Promise.all(changes);
  });

  it('has a clock of its own: a service that differs from it says so, and works', async () => {
    const serve = await servedOffice(await cluster().createDatabase());
    for (const aheadMs of [120_000, -120_000]) {
      const service = await serve({ aheadMs });
      await service.refresh(await service.activate(await service.sell(`c${aheadMs}`)));
      await until('the service names its clock', async () => (await service.health()) === '200 clock');
    }
    expect(await (await serve({ aheadMs: 30_000 })).health()).toBe('200');
  });

  it('dates a restore, so that a service whose clock is behind exempts no sale from its approval', async () => {
    const serve = await servedOffice(await cluster().createDatabase());
    const correct = await serve();
    const key = await correct.sell('acme');
    await serve({ aheadMs: -120_000, isRestored: true });
    await expect(correct.activate(key)).rejects.toMatchObject({ code: 'NEEDS_CLERK' });
  });

  it('is refused for a new office if it is too old, and gets a warning if it has one', async ({ skip }) => {
    skip(whyNoPostgres !== undefined || !existsSync(oldPostgres), 'needs PostgreSQL 14 from conda-forge');
    // The server's user may be unable to enter the repository.
    await using programs = await TemporaryDirectory.make();
    await chmod(programs.path, 0o755);
    for (const name of ['bin', 'lib', 'share'])
      cpSync(`${oldPostgres}/${name}`, programs.at(name), { recursive: true, verbatimSymlinks: true });
    await using old = await PostgresCluster.start({ programs: programs.at('bin') });
    const url = await old.createDatabase();
    const tooOld = expect.stringContaining('runs PostgreSQL 14, but lic requires 15 or newer') as string;
    await expect(create(url)).rejects.toMatchObject({ code: 'USAGE', message: tooOld });

    const source = await cluster().createDatabase();
    await record(await create(source), 'acme', 'before');
    const dump = cluster().directory.at('office.sql');
    await cluster().primary.run('pg_dump', '-f', dump, databaseOf(source));
    await old.primary.run('psql', '-X', '-v', 'ON_ERROR_STOP=1', '-f', dump, databaseOf(url));
    const store = open(url);
    await record(store, 'acme', 'after');
    expect(await keysOf(store, 'acme')).toEqual(['before', 'after']);
    expect(await store.warnings()).toContainEqual(tooOld);
  });
});
