import { existsSync } from 'node:fs';
import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { commitAll, git, hasGit } from '@lic/support/git';
import { Office } from '@lic/vendor';
import { describe, expect, it } from 'vitest';
import { between } from '../releases.ts';
import { unpackSample } from '../sample.ts';
import { setClockAfter, succeeds } from './clerk.ts';

const clerk = (office: string, ...args: readonly string[]) => succeeds(...args, '--office', office);

describe.each(between('0.2.0', '0.4.0'))('the single journal of $version', (release) => {
  it('gives the same answers after its migration', async () => {
    await using office = await unpackSample(release, 'office');
    await setClockAfter(office.at('licenses/test/test-0004.lic'));
    const [statement] = await readdir(office.at('statements/test'));
    const queries = [
      ['customers'],
      ['customers', 'test'],
      ['customers', '--revoked'],
      ['statement', 'check', office.at('statements/test', statement!)],
    ];
    const answers = async (): Promise<unknown[]> => {
      const all: unknown[] = [await new Office(office.path).directory.journal()];
      for (const query of queries) all.push(await lic(...query, '--office', office.path));
      return all;
    };

    const before = await answers();
    expect(await clerk(office.path, 'office', 'migrate')).toContain('git add --all');
    expect(await clerk(office.path, 'office', 'migrate')).toContain('Nothing was changed');
    expect(await answers()).toEqual(before);
  });

  it('loses no order when git merges an unmigrated clone with a migrated one, in either direction', async ({
    skip,
  }) => {
    if (!hasGit) skip('needs git');
    await using sample = await unpackSample(release);
    await setClockAfter(sample.at('clone/first/licenses/bolt/bolt-0001.lic'));
    const key = ['-k', sample.at('office/vendor.key'), '--yes'];
    const migrated = sample.at('office');
    const behind = sample.at('behind');
    const late = sample.at('late');
    const commitStoredOrders = async (state: 'first' | 'second'): Promise<void> => {
      await cp(sample.at('clone', state), behind, { recursive: true });
      await commitAll(behind);
    };

    await git(migrated, 'init');
    await commitAll(migrated);
    await git(migrated, 'clone', '.', behind);
    await clerk(migrated, 'office', 'migrate');
    await clerk(migrated, 'issue', 'test', '--add', 'studio=1', '--reference', 'PO-1', ...key);
    await commitAll(migrated);
    await commitStoredOrders('first');
    await git(behind, 'clone', '.', late);
    await clerk(late, 'office', 'migrate');
    await commitAll(late);

    const expectBothSides = async (office: string): Promise<void> => {
      const { customers } = await new Office(office).directory.journal();
      expect(customers.get('test')).toMatchObject({
        licenses: { length: 5 },
        revocations: { length: 2 },
        statements: { length: 1 },
      });
      const serverOfBolt = ['--request', sample.at('clone/request.json'), '--no-bind-hosts'];
      const order = [...serverOfBolt, '--product', 'studio=5', '--for', '1y', ...key];
      const { stdout } = await lic('issue', 'other', ...order, '--dry-run', '--json', '--office', office);
      expect(stdout).toContain('also appears in a license issued to bolt');
    };
    const pulls = [
      [migrated, behind, '--no-rebase'],
      [behind, migrated, '--no-rebase'],
      [behind, migrated, '--rebase'],
      [late, migrated, '--no-rebase'],
    ] as const;
    for (const [at, [ours, theirs, way]] of pulls.entries()) {
      const office = sample.at(`merged-${at}`);
      await git(ours, 'clone', '.', office);
      const hasMergeRule = way === '--rebase' || existsSync(join(office, '.gitattributes'));
      const pulled = git(office, 'pull', way, '--no-edit', theirs);
      if (hasMergeRule) await pulled;
      else {
        await expect(pulled).rejects.toMatchObject({ stdout: expect.stringContaining('conflict in journal.jsonl') });
        await clerk(office, 'office', 'migrate');
      }
      await expectBothSides(office);
      await clerk(office, 'issue', 'bolt', '--renew', '1y', ...key);
      expect(await readFile(join(office, 'journal.jsonl'), 'utf8')).toMatch(/^\{"type":"layout".*\n$/);
      await expectBothSides(office);
    }

    // Now both clones have sold to the same customer.
    await commitStoredOrders('second');
    await expect(git(migrated, 'pull', '--no-rebase', behind)).rejects.toMatchObject({ code: 1 });
    expect((await lic('customers', '--office', migrated)).stderr).toContain('lic issue test --merge');
    await clerk(migrated, 'issue', 'test', '--merge', ...key);
    expect(await clerk(migrated, 'customers', 'test')).toContain('studio=28');
  });
});
