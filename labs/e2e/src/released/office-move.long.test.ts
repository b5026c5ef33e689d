import { join } from 'node:path';
import { lic } from '@lic/server/src/testing/printed.ts';
import { commitAll, git } from '@lic/support/git';
import { runLic } from '@lic/support/run-lic';
import { expect, it } from 'vitest';
import { describeDirectoryOnlyService } from './each-release.ts';
import { nameOf } from './releases.ts';
import { copyOf, sampleOf } from './sample.ts';

describeDirectoryOnlyService((released, release) => {
  it('opens the target of a move, and refuses the source and its clones', async () => {
    await using sample = await copyOf(join(sampleOf(nameOf(release)), 'sales'));
    const [source, clone, target] = [sample.at('office'), sample.at('clone'), sample.at('target')];
    const old = (office: string, ...args: string[]) => runLic([...args, '--office', office], {}, '', released().lic);
    await git(source, 'init');
    await commitAll(source);
    await git(source, 'clone', '.', clone);
    const before = await old(source, 'customers', '--json');
    const moved = await lic('office', 'copy', source, target, '--move');
    expect(moved).toMatchObject({ code: 0, stdout: expect.stringContaining('commit and push') });
    expect(await old(target, 'customers', '--json')).toMatchObject({ code: 0, stdout: before.stdout });
    expect((await old(target, 'office', 'migrate')).stdout).toContain('Nothing was changed');

    await commitAll(source);
    await git(clone, 'pull', '--no-rebase');
    for (const office of [source, clone]) {
      for (const command of [
        ['office', 'migrate'],
        ['customers', 'solo'],
      ]) {
        expect(await old(office, ...command)).toMatchObject({ code: 1, stderr: expect.stringContaining('upgrade') });
        const { stderr } = await lic(...command, '--office', office);
        expect(stderr).toContain(`was moved from ${office} to ${target}.`);
      }
    }
  }, 300_000);
});
