import { entriesAt } from '@lic/hosting/internal/testing/vitest';
import { PostgresCluster, whyNoPostgres } from '@lic/support/postgres';
import { until } from '@lic/support/waiting';
import { describe, expect, it } from 'vitest';
import { open, start, warningsInto } from './testing/sample-store.ts';

const waits = `select pid from pg_stat_activity where wait_event = 'SyncRep'`;
const missing = {
  code: 'STORE_FAILED',
  message: expect.stringContaining('a synchronous standby that is not connected'),
};
const append = (index: number) => ({ kind: 'append', entries: entriesAt(index, 'x') }) as const;

describe.skipIf(whyNoPostgres !== undefined)(`a standby (${whyNoPostgres ?? 'real servers'})`, () => {
  it('must have each confirm and change before it is answered, whatever the role or an administrator says', async () => {
    await using cluster = await PostgresCluster.start();
    const { primary } = cluster;
    const standby = await cluster.addStandby();
    const url = await cluster.createDatabase();
    await primary.sql('alter role lic set synchronous_commit = off; alter role lic set client_min_messages = error');
    const warnings: string[] = [];
    const one = await start(url, 'one', warningsInto(warnings));
    const two = await start(url, 'two');
    expect(warnings.filter((text) => text.includes('synchronous'))).toEqual([]);
    // With this many marks, the server sends most of the answer before it commits.
    const labels = Array.from({ length: 500 }, (_, at) => `c${at}`);
    await one.store.take(labels.map((label) => one.takeover(label)));
    const waiting = async () => (await primary.sql(waits)).split('\n').filter(Boolean);

    await standby.kill();
    const cancelled = Promise.allSettled([two.confirm()]);
    const pid = await until('the confirm waits', async () => (await waiting())[0]);
    await primary.sql(`select pg_cancel_backend(${pid})`);
    expect(await cancelled).toMatchObject([{ reason: missing }]);

    const attempt = () => Promise.allSettled([one.confirm(labels), one.store.write([one.change('c0', append(1))])]);
    expect(await attempt()).toMatchObject([{ reason: missing }, { reason: missing }]);
    // Further attempts fail immediately, and leave no commit behind. Reads go on.
    expect(await attempt()).toMatchObject([{ reason: missing }, { reason: missing }]);
    expect(await waiting()).toHaveLength(2);
    expect((await one.describe('c0')).lastIndex).toBe(0);

    await standby.start();
    await until('a confirm is answered', () => one.confirm());
    await until('the abandoned change is made', async () => (await one.describe('c0')).lastIndex === 1);
    await one.write('c0', append(2));
  });

  it('is followed when it is promoted, and an older primary only after a restore', async () => {
    await using cluster = await PostgresCluster.start();
    const { primary } = cluster;
    await cluster.createDatabase('seats');
    await open(cluster.url('seats'));
    const standby = await cluster.addStandby({ isSynchronous: false });
    const url = cluster.url('seats');
    const warnings: string[] = [];
    const one = await start(url, 'one', warningsInto(warnings));
    expect(warnings.filter((text) => text.includes("don't wait for one"))).toHaveLength(1);
    await one.take('a');
    await until('the standby has the takeover', () => standby.sql('select label from lic_hosting_customers', 'seats'));

    await primary.kill();
    await standby.promote();
    await until('a confirm is answered', () => one.confirm());
    await until('a change is made', () => one.write('a', append(1)).then(() => true));

    await standby.kill();
    await primary.start();
    const refusal = () => one.confirm().then(String, String);
    await expect.poll(refusal).toContain('is an older primary');
    const epoch = one.epoch;
    await (await open(url)).declareRestore();
    await until('a confirm is answered', () => one.confirm());
    expect(one.epoch).toBeGreaterThan(epoch);
    expect(await one.describe('a')).toMatchObject({ term: 1, lastIndex: 0 });
    await one.take('a', { expectedTerm: 1 });
  });
});
