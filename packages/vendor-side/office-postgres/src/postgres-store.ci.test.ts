import { runtime } from '@lic/runtime';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { sleep, until } from '@lic/support/waiting';
import { Office } from '@lic/vendor';
import { type JournalEntry, lockAbandonedMs } from '@lic/vendor/store';
import { testOfficeStore } from '@lic/vendor/store-suite';
import { describe, expect, it } from 'vitest';
import { PostgresStore } from './index.ts';
import { cuttingProxy } from './testing/cutting-proxy.ts';
import { create, databaseOf, entryOf, gate, keysOf, open, record } from './testing/sample-store.ts';

const edition = (id: string): JournalEntry => ({
  type: 'edition',
  at: '2026-01-11T09:00:00Z',
  product: 'p',
  edition: id,
  definition: id,
});

describePostgres('a store in PostgreSQL', (cluster) => {
  let schemas = 0;
  /** All of these offices share a database. */
  const inSchema = async (): Promise<string> => {
    const schema = `schema${++schemas}`;
    if (schemas === 1) await cluster().createDatabase('shared');
    await cluster().primary.sql(`create schema ${schema} authorization lic`, 'shared');
    return `${cluster().url('shared')}?options=-csearch_path%3D${schema}`;
  };

  testOfficeStore(
    { describe, it },
    {
      name: 'PostgreSQL',
      async makePlace() {
        const url = await inSchema();
        return ({ isImpatient }) => new PostgresStore(url, isImpatient ? { lockWaitMs: 50 } : {});
      },
    },
  );

  it('lets no change wait for another customer, even with the same new edition, or for another office', async () => {
    const [store, neighbor, signer] = [await create(await inSchema()), await create(await inSchema()), gate()];
    const sell = (customer: string, afterwards = () => Promise.resolve()) =>
      store.change(async () => ({ entries: [edition('new'), entryOf(customer, 'term')], result: 0, afterwards }), {
        customers: [customer],
      });
    const slow = sell('slow', signer.wait);
    await until('the change waits', () => signer.waiting === 1);
    await sell('quick');
    await store.exclusively(async () => {});
    await neighbor.change(async () => ({ entries: [entryOf('slow')], result: 0 }));
    signer.open();
    await slow;
    expect([...(await store.journal()).editions.keys()]).toEqual(['new']);
  });

  it('parses editions again only when they have changed, in whichever order they commit', async () => {
    const [store, signer] = [await create(await inSchema()), gate()];
    const editions = async () => (await store.journal({ customers: [] })).editions;
    const slow = store.change(async () => ({ entries: [edition('a')], result: 0, afterwards: signer.wait }), {
      customers: ['a'],
    });
    await until('the change waits', () => signer.waiting === 1);
    await store.change(async () => ({ entries: [edition('b')], result: 0 }), { customers: ['b'] });
    expect(await editions()).toBe(await editions());
    signer.open();
    await slow;
    expect([...(await editions()).keys()]).toEqual(['a', 'b']);
  });

  it('gives a lab one connection, and reads while changes have all others', async () => {
    const [store, signer] = [await create(await inSchema()), gate()];
    const changes = Array.from({ length: 40 }, () => store.exclusively(signer.wait, 'lab'));
    await record(store, 'acme', 'a');
    changes.push(...Array.from({ length: 40 }, (_, n) => store.exclusively(signer.wait, `other${n}`)));
    await until('all connections are taken', () => signer.waiting === 16);
    expect(await keysOf(store, 'acme')).toEqual(['a']);
    const closed = store.close();
    signer.open();
    await Promise.all([closed, ...changes]);
    await expect(store.read('shop/a')).rejects.toThrow('is closed');
  });

  it("counts the time behind its customer's earlier changes as waiting", async () => {
    const url = await inSchema();
    await create(url);
    const store = open(url, { lockWaitMs: 500 });
    const outcomes = await Promise.allSettled([store.exclusively(() => sleep(600), 'lab'), record(store, 'lab', 'a')]);
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { reason: { code: 'OFFICE_BUSY' } }]);
  });

  it('locks a journal that a change appends to outside its scope', async () => {
    const [url, signer] = [await inSchema(), gate()];
    const held = (await create(url)).exclusively(signer.wait, 'acme');
    await until('the change waits', () => signer.waiting === 1);
    const stray = open(url, { lockWaitMs: 50 }).change(async () => ({ entries: [entryOf('acme')], result: 0 }), {
      customers: ['other'],
    });
    await expect(stray).rejects.toMatchObject({ code: 'OFFICE_BUSY' });
    signer.open();
    await held;
  });

  it('ends one side of a deadlock with OFFICE_BUSY, even if it ignores the error', async () => {
    const [store, both] = [await create(await inSchema()), gate()];
    const cross = (own: string, other: string) =>
      store.exclusively(async () => {
        await record(store, own, own);
        await both.wait();
        await store.exclusively(async () => {}, other).catch(() => {});
      }, own);
    const outcomes = Promise.allSettled([cross('a', 'b'), cross('b', 'a')]);
    await until('both have a lock', () => both.waiting === 2);
    both.open();
    expect((await outcomes).filter(({ status }) => status === 'rejected')).toMatchObject([
      { reason: { code: 'OFFICE_BUSY' } },
    ]);
    expect((await store.journal()).customers.size).toBe(1);
  });

  it('commits nothing once its lock counts as abandoned', async () => {
    let nowMs = 0;
    const store = await create(await inSchema(), { runtime: { ...runtime, monotonic: () => nowMs } });
    const late = store.exclusively(async () => {
      await record(store, 'acme', 'a');
      nowMs += lockAbandonedMs - 1;
    }, 'acme');
    await expect(late).rejects.toMatchObject({ code: 'OFFICE_BUSY' });
    expect(await keysOf(store, 'acme')).toEqual([]);
  });

  it('keeps the locks of a process that waits for a signer, but not those of a frozen one', async () => {
    const url = await inSchema();
    const [store, signer] = [await create(url, { idleMs: 2000 }), gate()];
    const slow = store.exclusively(signer.wait, 'acme');
    await until('the change waits', () => signer.waiting === 1);
    await expect(record(open(url, { lockWaitMs: 3000 }), 'acme', 'a')).rejects.toMatchObject({ code: 'OFFICE_BUSY' });
    signer.open();
    await slow;

    // While this process is blocked, another one waits until the server has released the locks.
    const frozen = store.exclusively(async () => {
      await record(store, 'acme', 'b');
      cluster().primary.sqlSync(
        `do $$ begin while exists (select from pg_locks where locktype = 'advisory') loop perform pg_sleep(0.1); end loop; end $$`,
      );
    }, 'acme');
    await expect(frozen).rejects.toMatchObject({ code: 'OFFICE_UNAVAILABLE' });
    expect(await keysOf(store, 'acme')).toEqual([]);
  });

  it('records all of a change or nothing, wherever its connection is lost', async () => {
    const [url, proxy] = [await inSchema(), await cuttingProxy(cluster().primary.port)];
    const store = await create(`${url.replace(/:\d+\//, `:${proxy.port}/`)}&sslmode=disable`);
    const seen = new Set<string>();
    for (let attempt = 0, isCut = true; isCut; attempt++) {
      const name = `c${attempt}`;
      const write = (suffix: string) => store.write(`shop/${name}/${suffix}`, '').catch(() => {});
      // Each statement is cut twice: before and after the server has it.
      proxy.stepsLeft = Math.floor(attempt / 2);
      const change = store.exclusively(async () => {
        await write('first');
        await record(store, name, 'key').catch(() => {});
        await write('last');
      }, name);
      const outcome = await change.then(
        () => 'answered',
        (error: { code: string }) => error.code,
      );
      [isCut, proxy.stepsLeft] = [proxy.stepsLeft < 0, Infinity];
      seen.add([outcome, ...(await store.list(`shop/${name}`)), ...(await keysOf(store, name))].join(' '));
    }
    expect(seen).toEqual(
      new Set(['answered first last key', 'OFFICE_UNAVAILABLE', 'OFFICE_UNAVAILABLE first last key']),
    );
  });

  it('reads a large office in pages, with each customer in one', async () => {
    const store = await create(await inSchema());
    const entries = Array.from({ length: 2100 }, (_, n) => entryOf(`c${n % 7}`, `k${n}`));
    await store.change(async () => ({ entries, result: 0 }));
    const sizes: number[][] = [];
    for await (const { customers } of store.journalParts())
      sizes.push([...customers.values()].map(({ revocations }) => revocations.length));
    expect(sizes.filter((page) => page.length > 0)).toEqual([
      [300, 300, 300, 300],
      [300, 300, 300],
    ]);
  });

  it('refuses a missing database, a second office, and newer tables', async () => {
    await expect(open(cluster().url('none')).read('x')).rejects.toMatchObject({ code: 'OFFICE_MISSING' });
    const url = await cluster().createDatabase();
    const store = await create(url);
    await expect(Office.create(store, { vendor: 'other' })).rejects.toThrow('already exists');
    await cluster().primary.sql('update lic_office set version = 2', databaseOf(url));
    for (const call of [() => keysOf(store, 'acme'), () => record(store, 'acme', 'a')])
      await expect(call()).rejects.toThrow('Upgrade lic');
  });

  it('warns of each setting that can lose a commit', async () => {
    const url = await inSchema();
    const [fsync, commit] = ['fsync', 'synchronous_commit'].map(
      (name) => expect.stringContaining(`${name} off`) as string,
    );
    expect(await open(url).warnings()).toEqual([fsync]);
    expect(await open(`${url}%20-csynchronous_commit%3Doff`).warnings()).toEqual([fsync, commit]);
  });
});
