import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { silentLogger } from '@lic/interfaces';
import { commitAll, git, hasGit } from '@lic/support/git';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { carryOutImport } from '../import/carry-out-import.ts';
import { planImport } from '../import/plan-import.ts';
import { Health } from '../lifecycle/health.ts';
import { Problems } from '../lifecycle/problems.ts';
import { Startup } from '../lifecycle/startup.ts';
import { Office } from '../office/office.ts';
import { Sales } from '../sales/sales.ts';
import { Shop } from '../shop/shop.ts';
import { UnusableInvoices } from '../shop/unusable-invoices.ts';
import { OfficeStore } from '../store/office-store.ts';
import { crashingDisk } from '../testing/crashing-disk.ts';
import { oldKeyOf, rowsOf } from '../testing/customer-rows.ts';
import { checkErasure, marker, recordMarkedSite } from '../testing/erasure.ts';
import { refusal, SampleOffice, vendorKey } from '../testing/sample-office.ts';
import { eraseCustomer, previewErasure } from './erase-customer.ts';

/** The names and contents of all files below a directory, except git's own. */
function dumpOf(path: string): string {
  return readdirSync(path, { recursive: true, withFileTypes: true })
    .map((one) => ({ file: join(one.parentPath, one.name), isFile: one.isFile() }))
    .filter(({ file }) => !file.includes('.git'))
    .map(({ file, isFile }) => `${file.slice(path.length)}\n${isFile ? readFileSync(file, 'utf8') : ''}`)
    .join('\n');
}

function expectErased(path: string): void {
  const lines = dumpOf(path).split('\n');
  expect(lines.filter((line) => line.includes(marker) || /(?:licenses|statements)\/acme/.test(line))).toEqual([]);
}

/** The customers for whom a service reports the problem `overridden`. */
async function reported(office: Office): Promise<string[]> {
  const problems = new Problems();
  const startup = new Startup(office, { isRestored: false, logger: silentLogger });
  await new Health({ office, signers: [], problems }, { startup, logger: silentLogger }).checkReading();
  return problems.list('overridden').map(({ subject }) => subject);
}

const waitingOrder = { type: 'refund', customer: 'acme', reference: `${marker}-refund`, of: 'unknown' } as const;

it('leaves no trace in a directory, and keeps revocations and totals', async () => {
  await using sample = await SampleOffice.make();
  await checkErasure(sample, async () => dumpOf(sample.directory.path));
});

it('says what must end first', async () => {
  await using sample = await SampleOffice.make();
  const erase = () => eraseCustomer(sample.office, 'acme');
  await expect(erase()).rejects.toMatchObject({ code: 'UNKNOWN_CUSTOMER' });
  await sample.first({ compare: 1 });
  await expect(erase()).rejects.toMatchObject(refusal('SALE_NOT_ENDED', 'valid until 2027-01-10'));
  await sample.issue({ startOver: true, products: { compare: 1 }, for: '1d' }, { confirmed: true });
  sample.today = '2026-03-01';
  await expect(erase()).rejects.toMatchObject(refusal('SALE_NOT_ENDED', 'revoke acme --license acme-0001'));
  sample.today = '2027-01-11';
  await previewErasure(sample.office, 'acme');
  expect(await sample.office.customers()).toHaveLength(1);
  await erase();
  await expect(sample.office.customer('acme')).rejects.toMatchObject(refusal('UNKNOWN_CUSTOMER', 'was erased'));
});

it('erases a buyer who has only a waiting order', async () => {
  await using sample = await SampleOffice.make();
  await new Shop(sample.office).post(waitingOrder);
  await eraseCustomer(sample.office, 'acme');
  expectErased(sample.directory.path);
});

it('changes nothing in a store that cannot replace a journal', async () => {
  await using sample = await SampleOffice.make();
  sample.office.store.replaceJournal = OfficeStore.prototype.replaceJournal;
  await recordMarkedSite(sample);
  await expect(eraseCustomer(sample.office, 'acme')).rejects.toMatchObject(refusal('USAGE', 'replaceJournal'));
  expect((await sample.office.lastFile('acme')).text).toContain(marker);
});

it('lets no import bring a customer back, or take its name', async () => {
  await using sample = await SampleOffice.make();
  const { office } = sample;
  const row = { customer: `Anna Weber`, licensee: marker, email: `${marker}@example.com`, until: '2025-01-01' };
  await carryOutImport(office, await planImport(office, rowsOf(row)));
  await eraseCustomer(office, 'anna-weber');
  const repeats = [row, { ...row, key: undefined }, { ...row, customer: 'renamed', key: oldKeyOf(row.customer) }];
  for (const repeat of [...repeats, { customer: 'ANNA-WEBER' }]) {
    const { sales, warnings } = await planImport(office, rowsOf(repeat));
    expect([sales, warnings.map(({ code }) => code)]).toEqual([[], ['CUSTOMER_ERASED']]);
  }
  const { sales } = await planImport(office, rowsOf({ customer: 'Anna, Weber' }));
  expect(sales.map(({ customer }) => customer)).toEqual(['anna-weber-2']);
  await new Sales(office).approve();
  expectErased(sample.directory.path);
});

it('completes an erasure that a crash has interrupted early or late', { tags: 'long' }, async () => {
  await using sample = await SampleOffice.make();
  await recordMarkedSite(sample);
  const revoked = await sample.office.revoked();
  const disk = crashingDisk();
  for (let steps = 0, isDone = false; !isDone; steps += 11) {
    await using directory = await TemporaryDirectory.make();
    cpSync(sample.directory.path, directory.path, { recursive: true });
    const open = (): Office => new Office(directory.path, { runtime: sample.office.store.runtime });
    disk.stepsLeft = steps;
    isDone = await eraseCustomer(open(), 'acme').then(Boolean, () => false);
    disk.stepsLeft = Infinity;
    expect(await open().revoked()).toEqual(revoked);
    if ((await open().customers()).length > 0) await eraseCustomer(open(), 'acme');
    expectErased(directory.path);
  }
});

describe.runIf(hasGit).each([true, false])('an office in git (migrated: %s)', (isMigrated) => {
  async function committedOffice(): Promise<SampleOffice> {
    const sample = await SampleOffice.make({ isMigrated });
    await git(sample.directory.path, 'init', '--initial-branch', 'main');
    await recordMarkedSite(sample);
    await new Shop(sample.office).post(waitingOrder);
    await commitAll(sample.directory.path);
    return sample;
  }

  it('keeps an erasure that git has reverted', async () => {
    await using sample = await committedOffice();
    const { office, directory } = sample;
    await eraseCustomer(office, 'acme');
    expectErased(directory.path);
    await git(directory.path, 'stash', '-u');
    expect([await office.customers(), await new Shop(office).waiting()]).toEqual([[], []]);
    await git(directory.path, 'stash', 'pop');
    await git(directory.path, 'reset', '--hard');
    await sample.first({ compare: 1 }, { customer: 'other' }, { confirmed: true });
    expectErased(directory.path);
  });

  it('reports a concurrent order until a clerk has seen it', async () => {
    await using sample = await committedOffice();
    const { office, directory } = sample;
    await using clones = await TemporaryDirectory.make();
    await git(clones.path, 'clone', directory.path, 'busy');
    const busy = new Office(clones.at('busy'), { runtime: office.store.runtime });
    const order = { customer: 'acme', startOver: true, products: { compare: 1 }, for: '1y', note: marker };
    const { entry } = await busy.issue(order, { signer: vendorKey.privateKeyPem, confirmed: true });
    await commitAll(clones.at('busy'));
    await eraseCustomer(office, 'acme');
    await commitAll(directory.path);
    expect(await reported(office)).toEqual([]);
    await git(directory.path, 'pull', '--no-rebase', '--no-edit', clones.at('busy'), 'main');
    expect(await reported(office)).toEqual(['acme']);
    expect((await eraseCustomer(office, 'acme')).overridden).toEqual([`${entry.at} ${entry.ids.join(' ')}`]);
    expect(await reported(office)).toEqual([]);
    expectErased(directory.path);
  });

  async function cloneOf({ directory, office }: SampleOffice, path: string): Promise<Office> {
    await git(directory.path, 'clone', '.', path);
    return new Office(path, { runtime: office.store.runtime });
  }

  const pull = (into: Office, from: Office, branch = 'main') =>
    git(into.store.name, 'pull', '--no-rebase', '--no-edit', from.store.name, branch);

  it('reports the payments that waited in a clone, also to the clone that has erased', async () => {
    await using sample = await committedOffice();
    await using clones = await TemporaryDirectory.make();
    const busy = await cloneOf(sample, clones.at('busy'));
    const names = { customer: 'acme', reference: `${marker}-paid` };
    const answer = await new Shop(busy).post({ type: 'addOn', ...names, products: { compare: 1 } });
    expect(answer.state).toBe('waiting');
    await new UnusableInvoices(busy.store).report({ ...names, reference: `${marker}-invoice`, reason: marker });
    await eraseCustomer(sample.office, 'acme');
    await commitAll(sample.directory.path);

    await pull(busy, sample.office);
    expect(await reported(busy)).toEqual(['acme']);
    expectErased(busy.store.name);
    await commitAll(busy.store.name);
    await pull(sample.office, busy);
    expect(await reported(sample.office)).toEqual(['acme']);
    expect((await eraseCustomer(sample.office, 'acme')).overridden).toEqual([
      expect.stringMatching(/^2026-\S+ shop\/waiting\/acme\+\w+\.json$/),
      expect.stringMatching(/^2026-\S+ shop\/invoices\/acme\+\w+\.json$/),
    ]);
    await commitAll(sample.directory.path);
    await pull(busy, sample.office);
    expect([await reported(busy), await reported(sample.office)]).toEqual([[], []]);
  });

  it('deletes the documents that later merges bring, and keeps an invoice from after the erasure', async () => {
    await using sample = await committedOffice();
    const { office, directory } = sample;
    await using clones = await TemporaryDirectory.make();
    const late = await cloneOf(sample, clones.at('late'));
    await eraseCustomer(office, 'acme');
    const invoices = new UnusableInvoices(office.store);
    await invoices.report({ customer: 'acme', reference: 'new', reason: marker });
    const merge = async (): Promise<void> => {
      for (const { store } of [late, office]) await commitAll(store.name);
      await pull(office, late);
      expect(dumpOf(directory.path)).toContain(marker);
    };

    await late.store.write('statements/acme/2026-02.json', marker);
    await merge();
    await sample.first({ compare: 1 }, { customer: 'other' }, { confirmed: true });
    expectErased(directory.path);
    expect(await reported(office)).toEqual([]);

    await new Shop(late).post({ type: 'addOn', customer: 'acme', reference: marker, products: { compare: 1 } });
    await merge();
    await office.customers();
    expectErased(directory.path);
    expect(await reported(office)).toEqual(['acme']);
    expect((await previewErasure(office, 'acme')).overridden).toHaveLength(1);
    expect(await invoices.list()).toMatchObject([{ reference: 'new' }]);
  });

  it('overrides the lines of a clone in either order of merging, and keeps its revocation', async () => {
    await using sample = await committedOffice();
    await using clones = await TemporaryDirectory.make();
    const clone = async (name: string): Promise<Office> => {
      const office = await cloneOf(sample, clones.at(name));
      expect(await office.customers()).toHaveLength(1);
      return office;
    };
    const idle = await clone('idle');
    const busy = await clone('busy');
    const serverKeys = (await busy.customer('acme')).servers.slice(0, 1).map(({ key }) => key);
    await busy.revoke({ customer: 'acme', serverKeys, reason: marker }, { confirmed: true });
    await new Shop(busy).post({ ...waitingOrder, reference: `${marker}-concurrent` });
    await commitAll(clones.at('busy'));
    await git(clones.at('busy'), 'branch', 'concurrent');
    await eraseCustomer(sample.office, 'acme');
    await commitAll(sample.directory.path);

    await pull(idle, sample.office, 'main');
    expect(await idle.customers()).toEqual([]);
    expectErased(idle.store.name);
    await pull(busy, sample.office, 'main');
    await pull(sample.office, busy, 'concurrent');
    for (const office of [busy, sample.office]) {
      expect([await office.customers(), (await office.revoked()).serverKeys]).toEqual([[], serverKeys]);
      expect(await new Shop(office).waiting()).toEqual([]);
      expect(dumpOf(join(office.store.name, '.lic'))).not.toContain(marker);
      expect(await reported(office)).toEqual([]);
      await eraseCustomer(office, 'acme');
      expectErased(office.store.name);
      expect((await office.revoked()).serverKeys).toEqual(serverKeys);
    }
  });
});
