import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office } from '@lic/vendor';
import { carryOutImport, planImport } from '@lic/vendor/internal';
import { beforeEach, expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

const keys = { ann: 'STUDIO-2024-10457', bo: '4929-1837-5561-0284', cy: '7F3K-99QX-M2LP-ZT4A' };

let directory: TemporaryDirectory;
const inOffice = (...args: string[]) => lic(...args, '--office', directory.at('office'));
const keyOf = async (customer: string): Promise<string> => (await inOffice('office', 'key', customer)).stdout.trim();
const keyFiles = (): string[] => readdirSync(directory.path).filter((name) => name.startsWith('old-new-keys'));
const rowsIn = (name: string): string[] => readFileSync(directory.at(name), 'utf8').trim().split('\r\n').slice(1);

beforeEach(async () => {
  directory = await TemporaryDirectory.make();
  await inOffice('office', 'init', '--vendor', 'vendor');
  return () => directory[Symbol.asyncDispose]();
});

async function importing(byCustomer: Record<string, string>, ...options: string[]) {
  const rows = Object.entries(byCustomer).map(
    ([name, key]) => `${name},${name}@example.com,${key},studio,1,never,desktops\n`,
  );
  writeFileSync(directory.at('old.csv'), `customer,email,key,product,seats,until,kind\n${rows.join('')}`);
  const printed = await inOffice('office', 'import', directory.at('old.csv'), ...options);
  expect(printed.stdout + printed.stderr).not.toMatch(/\w{4}-\w{4}-\w{4}|\w{5}-\w{5}-\w{5}/);
  return printed;
}

/** Makes all keys valid, as 1.1.0 did. */
async function importUnchecked(): Promise<void> {
  const office = new Office(directory.at('office'));
  const goods = { product: 'studio', seats: 1, until: null, kind: 'desktops' } as const;
  const rows = Object.entries(keys).map(([customer, key], line) => ({
    line,
    customer,
    licensee: customer,
    key,
    ...goods,
  }));
  const plan = await planImport(office, rows, { shortKeys: 'keep' });
  await carryOutImport(office, { ...plan, sales: plan.sales.map((sale) => ({ ...sale, keyFate: 'keep' })) });
}

it('waits for a choice about short keys, and writes the new keys to a private file', async () => {
  expect(await importing(keys, '--yes')).toMatchObject({ code: 2, stderr: expect.stringMatching(/Row 3 .*KEY_SHORT/) });
  expect((await importing(keys, '--short-keys', 'replace')).stdout).toMatch(/2 sales will get a new key.*rows 2, 3/);
  expect(keyFiles()).toEqual([]);

  expect((await importing(keys, '--short-keys', 'keep', '--yes')).stdout).toContain('Wrote 1 new key to');
  const row = `ann,ann,ann,ann@example.com,${keys.ann},${await keyOf('ann')},`;
  expect(rowsIn('old-new-keys.csv')).toEqual([expect.stringContaining(row)]);
  expect(statSync(directory.at('old-new-keys.csv')).mode & 0o777).toBe(0o600);

  expect(await importing(keys, '--yes')).toMatchObject({ code: 0, stderr: '' });
  expect(keyFiles()).toEqual(['old-new-keys.csv']);
});

it('replaces no earlier file, and writes a lost one again', async () => {
  await importing({ ann: keys.ann }, '--yes');
  const first = rowsIn('old-new-keys.csv');
  const larger = { ann: keys.ann, dee: 'STUDIO-2024-10458' };
  const { newKeys } = JSON.parse((await importing(larger, '--yes', '--json')).stdout);
  expect(newKeys).toEqual({ file: directory.at('old-new-keys-2.csv'), count: 1 });
  expect(rowsIn('old-new-keys.csv')).toEqual(first);
  expect(rowsIn('old-new-keys-2.csv')).toEqual([expect.stringContaining(await keyOf('dee'))]);

  rmSync(directory.at('old-new-keys.csv'));
  expect((await importing(larger, '--yes')).stdout).toContain('An earlier run issued 1 of them');
  expect(rowsIn('old-new-keys.csv')).toEqual(first);
});

it("imports nothing if the new keys can't be written", async () => {
  const { code } = await importing({ ann: keys.ann }, '--yes', '--new-keys', directory.at('missing/keys.csv'));
  expect(code).not.toBe(0);
  expect((await inOffice('customers')).stdout).toBe('No customers yet.\n');
});

it('finds and replaces the guessable keys of an earlier import', async () => {
  await importUnchecked();
  expect((await importing(keys, '--yes')).stderr).toMatch(/Row 2 .*--replace-imported guessable.*KEY_GUESSABLE/);
  expect((await importing(keys, '--replace-imported', 'short')).stdout).toContain('To replace 2 keys');
  expect(keyFiles()).toEqual([]);
  const replacing = () => importing(keys, '--replace-imported', 'guessable', '--yes');
  expect((await replacing()).stdout).toContain('Replaced 1 key');
  expect(await replacing()).toMatchObject({ stdout: expect.stringContaining('nothing to import'), stderr: '' });
  expect(rowsIn('old-new-keys.csv')).toEqual([expect.stringContaining(await keyOf('ann'))]);
});

it('replaces all imported keys from an export, if the original file is lost', async () => {
  await importUnchecked();
  await inOffice('sell', 'own', '--product', 'studio=1', '--for', '1y', '--machines', '1', '--yes');
  const before = await keyOf('own');
  expect(before).toHaveLength(29);
  await inOffice('office', 'export', '-o', directory.at('old.csv'));
  await inOffice('office', 'import', directory.at('old.csv'), '--replace-imported', 'all', '--yes');
  const newKeys = [await keyOf('ann'), await keyOf('bo'), await keyOf('cy')];
  expect(rowsIn('old-new-keys.csv')).toEqual(newKeys.map((key) => expect.stringContaining(key)));
  expect(await keyOf('own')).toBe(before);
});
