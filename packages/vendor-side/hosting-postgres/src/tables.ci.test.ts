import { bytesOf, entriesAt, type StoreUser } from '@lic/hosting/internal/testing/vitest';
import { dayMs } from '@lic/runtime/internal/durations';
import { postgresPassword } from '@lic/support/postgres';
import { describePostgres } from '@lic/support/testing/describe-postgres';
import { expect, it } from 'vitest';
import { ageBy, open, start, warningsInto } from './testing/sample-store.ts';

async function fill(user: StoreUser): Promise<void> {
  await user.take('a');
  await user.write(
    'a',
    { kind: 'found', record: bytesOf('record') },
    { kind: 'append', entries: entriesAt(1, 'x', 'y') },
    { kind: 'compact', snapshot: { index: 1, term: 1, chunks: [bytesOf('x')] } },
    { kind: 'writeDocument', name: 'doc', contents: bytesOf('text') },
    { kind: 'createFile', name: 'day' },
    { kind: 'appendFile', name: 'day', position: 0, bytes: bytesOf('line') },
  );
}

describePostgres('the tables of hosted seats', (cluster) => {
  const sql = (text: string, database: string) => cluster().primary.sql(text, database);

  it('refuse a change with STORE_FULL if the disk is full, and take the same change later', async () => {
    const user = await start(await cluster().createDatabase('crowded'), 'one');
    await fill(user);
    await sql(
      `create function refuse() returns trigger language plpgsql as 'begin raise disk_full; end';
       create trigger refuse before insert on lic_hosting_entries execute function refuse()`,
      'crowded',
    );
    const append = () => user.write('a', { kind: 'append', entries: entriesAt(3, 'z') });
    await expect(append()).rejects.toMatchObject({ code: 'STORE_FULL' });
    await user.confirm();
    await sql('drop function refuse cascade', 'crowded');
    await append();
  });

  it('declare one restore when processes open a dump of them, but not before all of it is there', async () => {
    const { primary, directory } = cluster();
    const original = await start(await cluster().createDatabase('original'), 'original');
    await fill(original);
    const dump = directory.at('seats.dump');
    await primary.run('pg_dump', '--format=custom', '--file', dump, 'original');
    const url = await cluster().createDatabase('copy');
    const restore = (section: string) => primary.run('pg_restore', `--section=${section}`, '--dbname=copy', dump);
    for (const section of ['pre-data', 'data']) {
      await restore(section);
      await expect(open(url)).rejects.toThrow('If a restore is running');
    }
    await restore('post-data');

    const warnings: string[] = [];
    const logger = warningsInto(warnings);
    const [one, two] = await Promise.all([start(url, 'one', logger), start(url, 'two', logger)]);
    const later = await start(url, 'later', logger);
    expect(one.epoch).toBeGreaterThan(original.epoch);
    expect([two.epoch, later.epoch]).toEqual([one.epoch, one.epoch]);
    expect(warnings.filter((text) => text.includes('is a copy'))).toHaveLength(1);
    expect(await one.load('a')).toEqual(await original.load('a'));
    expect(await one.readFile('a', 'day')).toBe('line');
    expect((await start(cluster().url('original'), 'restarted')).epoch).toBe(original.epoch);
  });

  it.each([
    ['moved', `moved_to = '/srv/seats'`, { code: 'STORE_MOVED', message: expect.stringContaining('to /srv/seats') }],
    ['newer', 'version = 2', { code: 'STORE_VERSION', message: expect.stringContaining('Upgrade lic') }],
  ])('refuse to open, confirm or change once they are %s', async (database, assignment, refusal) => {
    const url = await cluster().createDatabase(database);
    const one = await start(url, 'one');
    await one.take('a');
    await sql(`update lic_hosting set ${assignment}`, database);
    await expect(open(url)).rejects.toMatchObject(refusal);
    await expect(one.confirm()).rejects.toMatchObject(refusal);
    await expect(one.describe('a')).rejects.toMatchObject(refusal);
    expect(await one.store.take([one.takeover('b')])).toEqual([false]);
    expect(await one.store.write([one.change('a', { kind: 'erase' })])).toEqual([false]);
    expect(await one.store.swapDocument({ label: null, name: 'doc' }, undefined, bytesOf(''))).toBe(false);
  });

  it('keep no row of what was replaced or erased, nor of a process after 30 days', async () => {
    const url = await cluster().createDatabase('tidy');
    const one = await start(url, 'one');
    const parts = () => sql('select count(*) from lic_hosting_file_parts', 'tidy');
    const part = (name: string, position = 0) => ({ kind: 'appendFile', name, position, bytes: bytesOf('x') }) as const;
    await fill(one);
    expect(await one.store.write([one.change('a', part('day', 3))])).toEqual([false]);
    await one.write('a', { kind: 'createFile', name: 'day' }, part('day'));
    await one.write('a', { kind: 'createFile', name: 'draft' }, part('draft'));
    await one.write(
      'a',
      { kind: 'renameFile', from: 'draft', to: 'day' },
      { kind: 'renameFile', from: 'day', to: 'day' },
    );
    expect(await parts()).toBe('1');
    await one.write('a', { kind: 'removeFile', name: 'day' });
    expect(await parts()).toBe('0');
    await one.write('a', { kind: 'createFile', name: 'day' }, part('day'), { kind: 'erase' });
    expect(await parts()).toBe('0');
    expect(await sql('select count(*) from lic_hosting_entries', 'tidy')).toBe('0');

    await sql(ageBy(2 * dayMs), 'tidy');
    await start(url, 'two');
    await sql(ageBy(29 * dayMs), 'tidy');
    await start(url, 'three');
    expect(await sql(`select string_agg(id, ' ' order by id) from lic_hosting_processes`, 'tidy')).toBe('three two');
  });

  it('serve a role that may only read and write their rows', async () => {
    const url = await cluster().createDatabase('granted');
    await open(url);
    await sql(
      `create role worker login password '${postgresPassword}';
       grant select, insert, update, delete on all tables in schema public to worker`,
      'granted',
    );
    const worker = await start(url.replace('lic:', 'worker:'), 'worker');
    await fill(worker);
    await worker.store.declareRestore();
    expect(await worker.readFile('a', 'day')).toBe('line');
  });

  it("say what is wrong with a URL, without the role's password", async () => {
    const url = await cluster().createDatabase('wrong');
    const mistakes = [
      [cluster().url('absent'), 'STORE_FAILED', 'Create it with `createdb`'],
      [url.replace(postgresPassword, `${postgresPassword}2`), 'STORE_FAILED', 'password authentication failed'],
      [`${url}?pool_max_conns=5`, 'USAGE', 'at least 6'],
    ] as const;
    for (const [mistaken, code, words] of mistakes) {
      const error = await open(mistaken).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code, message: expect.stringContaining(words) });
      expect(`${String(error)} ${JSON.stringify(error)}`).not.toContain(postgresPassword);
    }
  });
});
