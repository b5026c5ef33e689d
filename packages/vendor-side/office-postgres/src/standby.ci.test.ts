import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { until } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { create, keysOf, open, record, unavailable } from './testing/sample-store.ts';
import { servedOffice } from './testing/served-office.ts';

const waits = `select pid from pg_stat_activity where wait_event = 'SyncRep'`;
const missing = unavailable('a synchronous standby that is not connected');

describe.skipIf(whyNoPostgres !== undefined)(`a standby (${whyNoPostgres ?? 'real servers'})`, () => {
  it('that is missing fails changes, but neither refreshes nor a start, and no backend is added', async () => {
    await using cluster = await PostgresCluster.start();
    const standby = await cluster.addStandby();
    const url = await cluster.createDatabase();
    const serve = await servedOffice(url);
    const service = await serve({ url: `${url}?application_name=service` });
    const machine = await service.activate(await service.sell('acme'));
    const waiting = async () => (await cluster.primary.sql(waits)).split('\n').toSorted();
    const burst = (prefix: string) =>
      Promise.allSettled(Array.from({ length: 40 }, (_, n) => record(service.store, `${prefix}${n}`, 'key')));

    await standby.kill();
    for (const outcome of await burst('first')) expect(outcome).toMatchObject({ reason: missing });
    const stuck = await waiting();
    expect(stuck).toHaveLength(16);

    // Neither this process nor a new one leaves another commit behind.
    for (const outcome of await burst('second')) expect(outcome).toMatchObject({ reason: missing });
    await expect(record(open(url), 'command', 'key')).rejects.toMatchObject(missing);
    const restarted = await serve({ isRestored: true });
    expect(await service.health()).toBe('200 standby unwritable');
    expect(await restarted.health()).toBe('200 standby unwritable');
    expect((await service.refresh(machine)).licenseId).toBe(machine.licenseId);
    expect(await waiting()).toEqual(stuck);
    const backends = `select count(*) from pg_stat_activity where application_name = 'service'`;
    expect(Number(await cluster.primary.sql(backends))).toBeLessThanOrEqual(21);
    await open(url).export(async () => {});

    await standby.start();
    await until('changes work again', async () => (await service.health()) === '200');
    for (const outcome of await burst('third')) expect(outcome.status).toBe('fulfilled');
    expect(await keysOf(service.store, 'second0')).toEqual([]);
  });

  it("that is missing is noticed by a role that can't see what its sessions wait for", { tags: 'long' }, async () => {
    await using cluster = await PostgresCluster.start({ settings: { track_activities: 'off' } });
    const standby = await cluster.addStandby();
    const store = await create(await cluster.createDatabase());
    await standby.kill();
    for (const customer of ['first', 'second'])
      await expect(record(store, customer, 'key')).rejects.toMatchObject(missing);
    expect((await cluster.primary.sql(waits)).split('\n')).toHaveLength(1);
  });

  it('is not replaced by somebody who cancels the wait for it, even if warnings are turned off', async () => {
    await using cluster = await PostgresCluster.start({ settings: { client_min_messages: 'error' } });
    const standby = await cluster.addStandby();
    const store = await create(await cluster.createDatabase());
    await standby.kill();
    const outcome = Promise.allSettled([record(store, 'acme', 'key')]);
    const pid = await until('the commit waits', async () => (await cluster.primary.sql(waits)) || undefined);
    await cluster.primary.sql(`select pg_cancel_backend(${pid})`);
    expect(await outcome).toMatchObject([{ reason: missing }]);
  });

  it("gets one warning while commits don't wait for it, also if it is added later", async () => {
    await using cluster = await PostgresCluster.start();
    const url = await cluster.createDatabase();
    const service = await (await servedOffice(url))();
    const about = (warnings: readonly string[]) => warnings.filter((text) => text.includes("don't wait for one"));
    expect(about(await service.store.warnings())).toEqual([]);

    await cluster.addStandby({ isSynchronous: false });
    await until('the service warns', async () => (await service.health()) && about(service.warnings).length > 0);
    await service.health();
    expect(about(service.warnings)).toHaveLength(1);

    await cluster.primary.configure('synchronous_standby_names', '*');
    await until('commits wait', async () => about(await service.store.warnings()).length === 0);
    expect(about(await open(`${url}?options=-csynchronous_commit%3Dlocal`).warnings())).toHaveLength(1);
  });
});
