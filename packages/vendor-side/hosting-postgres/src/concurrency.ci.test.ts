import { entriesAt, type StoreUser } from '@lic/hosting/internal/testing/vitest';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { sessionOn, start } from './testing/sample-store.ts';

const append = (index: number, command: string) => ({ kind: 'append', entries: entriesAt(index, command) }) as const;

describePostgres('processes on one database', (cluster) => {
  const untilWaiting = (count: number) =>
    until(`${count} statements wait for a lock`, async () => {
      const waiting = await cluster().primary.sql(
        `select count(*) from pg_stat_activity where wait_event_type = 'Lock'`,
      );
      return Number(waiting) === count;
    });

  /** Locks a customer's row, as a commit does that waits for a standby. */
  const lock = async (database: string, label: string) => {
    const session = sessionOn(cluster().primary, database);
    await session.unsafe(`begin; select from lic_hosting_customers where label = '${label}' for update`);
    return () => session.unsafe('commit');
  };

  it('race for takeovers and writes in opposite orders, without a deadlock or a fork of a log', async () => {
    const url = await cluster().createDatabase();
    const one = await start(url, 'one');
    const two = await start(url, 'two');
    const labels = Array.from({ length: 40 }, (_, at) => `c${at}`);
    const answered = new Map(labels.map((label): [string, string[]] => [label, []]));

    const race = async (user: StoreUser, order: readonly string[]): Promise<void> => {
      for (let round = 0; round < 25; round++) {
        const rows = new Map((await user.store.describe(order)).map((row) => [row.label, row]));
        const tokenOf = (label: string): string => `${user.id} ${label} ${round}`;
        const indexOf = (label: string): number => (rows.get(label)?.lastIndex ?? 0) + 1;
        await user.store.take(
          order.map((label) =>
            user.takeover(label, { token: tokenOf(label), expectedTerm: rows.get(label)?.term ?? 0 }),
          ),
        );
        const made = await user.store.write(
          order.map((label) => user.change(label, append(indexOf(label), tokenOf(label)), { token: tokenOf(label) })),
        );
        for (const label of order.filter((_, at) => made[at])) answered.get(label)?.push(tokenOf(label));
      }
    };
    await Promise.all([race(one, labels), race(two, labels.toReversed())]);

    expect([...answered.values()].flat().length).toBeGreaterThan(0);
    for (const { label, lastIndex, contents } of await one.store.load(labels)) {
      const commands = contents.entries.map(({ data }) => new TextDecoder().decode(data));
      expect(commands.toSorted()).toEqual(answered.get(label)?.toSorted());
      expect(commands).toHaveLength(lastIndex);
    }
  });

  it('lock customers in the order of their labels, and check a row again after waiting for it', async () => {
    const url = await cluster().createDatabase('ordered');
    const one = await start(url, 'one');
    const two = await start(url, 'two');
    for (const label of ['c', 'b', 'a']) await one.take(label);
    const unlock = await lock('ordered', 'b');

    // In the order of the calls, each statement would hold a row that the other needs after "b".
    const taken = two.store.take(['a', 'b', 'c'].map((label) => two.takeover(label, { expectedTerm: 1 })));
    await untilWaiting(1);
    const written = one.store.write(['c', 'b', 'a'].map((label) => one.change(label, append(1, 'late'))));
    await untilWaiting(2);
    await unlock();
    expect(await taken).toEqual([true, true, true]);
    expect(await written).toEqual([false, false, false]);
    expect((await two.load('a')).contents.entries).toEqual([]);
  });

  it('confirm while a customer is locked, and all other connections for writes wait for it', async () => {
    const url = await cluster().createDatabase('locked');
    const one = await start(`${url}?pool_max_conns=6`, 'one');
    await one.take('a');
    const unlock = await lock('locked', 'a');
    const writes = ['first', 'second'].map((command) => one.store.write([one.change('a', append(1, command))]));
    await untilWaiting(1);

    expect((await one.confirm(['a'])).customers).toEqual([{ label: 'a', term: 1, token: 'one a', lastIndex: 0 }]);
    await unlock();
    expect(await Promise.all(writes)).toEqual([[true], [false]]);
  });

  it('update their own rows and those of customers without touching an index', async () => {
    const one = await start(await cluster().createDatabase('hot'), 'one');
    await one.take('a');
    for (let index = 1; index <= 200; index++) await Promise.all([one.write('a', append(index, 'x')), one.confirm()]);
    await one.write('a', { kind: 'release', isInUse: false });
    // A session reports its statistics when it ends.
    await one.store.close();
    const counts = `select string_agg(concat(n_tup_upd, '/', n_tup_hot_upd), ' ' order by relname) from pg_stat_user_tables
      where relname in ('lic_hosting_customers', 'lic_hosting_processes')`;
    await expect.poll(() => cluster().primary.sql(counts, 'hot')).toBe('201/201 200/200');
  });
});
