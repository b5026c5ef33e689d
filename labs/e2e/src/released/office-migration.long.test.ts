import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { lic } from '@lic/server/src/testing/printed.ts';
import { commitAll, git } from '@lic/support/git';
import { inRepository } from '@lic/support/repository';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office } from '@lic/vendor';
import { expect, it } from 'vitest';
import { describeSingleJournalOffices } from './each-release.ts';
import { nameOf } from './releases.ts';

describeSingleJournalOffices((released, release) => {
  const sample = inRepository(`labs/e2e/src/released/samples/${nameOf(release)}/office`);
  const key = ['-k', `${sample}/vendor.key`, '--yes'];
  const old = (office: string, ...args: string[]) => runLic([...args, '--office', office], {}, '', released().lic);
  const today = (office: string, ...args: string[]) => lic(...args, '--office', office);
  const succeeds = (outcome: Promise<unknown>) => expect(outcome).resolves.toMatchObject({ code: 0 });
  const refused = { code: 1, stdout: '', stderr: expect.stringMatching(/upgrade if a newer lic wrote it/) as string };
  const firstOrder = async (directory: TemporaryDirectory, machine: string): Promise<string[]> => {
    const request = directory.at(`${machine}.json`);
    await lic('request', '--identity', directory.at(machine), '--address', 'tls://lic1:7411', '-o', request);
    return ['--request', request, '--no-bind-hosts', '--product', 'studio=5', '--for', '1y', ...key];
  };

  it('shares its office until the migration, which changes no answer, and then refuses every command', async () => {
    await using directory = await TemporaryDirectory.make();
    const office = directory.at('office');
    cpSync(sample, office, { recursive: true });
    const order = await firstOrder(directory, 'machine');
    await succeeds(today(office, 'issue', 'bolt', ...order));
    expect((await old(office, 'customers')).stdout).toContain('bolt');

    const statement = `${sample}/statements/test/${readdirSync(`${sample}/statements/test`)[0]}`;
    const queries = [['customers'], ['customers', '--revoked'], ['statement', 'check', statement]];
    if (release.version === '0.4.0') queries.push(['customers', 'test']);
    const answers = async (): Promise<unknown[]> => {
      const all: unknown[] = [await new Office(office).directory.journal()];
      for (const query of queries) all.push(await today(office, ...query));
      return all;
    };
    const before = await answers();
    expect((await today(office, 'office', 'migrate')).stdout).toContain('git add --all');
    expect((await today(office, 'office', 'migrate')).stdout).toContain('Nothing was changed');
    const changes = [
      ['issue', 'new', ...order],
      ['office', 'revoke', 'bolt', '--license', 'bolt-0001', '--yes'],
    ];
    for (const command of [...queries, ...changes]) expect(await old(office, ...command)).toMatchObject(refused);
    expect((await old(office, 'office', 'init', '--vendor', 'other')).stderr).toContain('exists already');
    expect(await answers()).toEqual(before);

    await today(directory.at('new'), 'office', 'init', '--vendor', 'vendor');
    expect(await old(directory.at('new'), 'customers')).toMatchObject(refused);
  }, 300_000);

  it('loses no order when git merges its clone with a migrated one, in either direction', async () => {
    await using directory = await TemporaryDirectory.make();
    const [migrated, behind, late] = [directory.at('migrated'), directory.at('behind'), directory.at('late')];
    cpSync(sample, migrated, { recursive: true });
    await git(migrated, 'init');
    await commitAll(migrated);
    await git(migrated, 'clone', '.', behind);
    await succeeds(today(migrated, 'office', 'migrate'));
    await succeeds(today(migrated, 'issue', 'test', '--add', 'studio=1', '--reference', 'PO-1', ...key));
    await commitAll(migrated);
    const order = await firstOrder(directory, 'machine');
    await succeeds(old(behind, 'issue', 'bolt', ...order));
    await succeeds(old(behind, 'office', 'revoke', 'test', '--license', 'test-0002', '--yes'));
    await commitAll(behind);
    await git(behind, 'clone', '.', late);
    await succeeds(today(late, 'office', 'migrate'));
    await commitAll(late);

    const pulls = [
      [migrated, behind, '--no-rebase'],
      [behind, migrated, '--no-rebase'],
      [behind, migrated, '--rebase'],
      [late, migrated, '--no-rebase'],
    ] as const;
    for (const [at, [ours, theirs, way]] of pulls.entries()) {
      const office = directory.at(`merged-${at}`);
      await git(ours, 'clone', '.', office);
      const hasMergeRule = way === '--rebase' || existsSync(`${office}/.gitattributes`);
      const pulled = git(office, 'pull', way, '--no-edit', theirs);
      if (hasMergeRule) await pulled;
      else {
        await expect(pulled).rejects.toMatchObject({ stdout: expect.stringContaining('conflict in journal.jsonl') });
        await succeeds(today(office, 'office', 'migrate'));
      }
      if (ours === behind) expect(await old(office, 'customers')).toMatchObject(refused);
      const expectBothSides = async (): Promise<void> => {
        const { customers } = await new Office(office).directory.journal();
        expect(customers.get('test')).toMatchObject({
          licenses: { length: 5 },
          revocations: { length: 2 },
          statements: { length: 1 },
        });
        const { stdout } = await today(office, 'issue', 'other', ...order, '--dry-run', '--json');
        expect(stdout).toContain('also appears in a license issued to bolt');
      };
      await expectBothSides();
      await succeeds(today(office, 'issue', 'bolt', '--renew', '1y', ...key));
      expect(readFileSync(`${office}/journal.jsonl`, 'utf8')).toMatch(/^\{"type":"layout".*\n$/);
      await expectBothSides();
    }

    await succeeds(old(behind, 'issue', 'test', '--add', 'studio=2', '--reference', 'PO-2', ...key));
    await commitAll(behind);
    await expect(git(migrated, 'pull', '--no-rebase', behind)).rejects.toMatchObject({ code: 1 });
    expect((await today(migrated, 'customers')).stderr).toContain('lic issue test --merge');
    await succeeds(today(migrated, 'issue', 'test', '--merge', ...key));
    expect((await today(migrated, 'customers', 'test')).stdout).toContain('studio=28');
  }, 300_000);
});
