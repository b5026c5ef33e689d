import { rmSync } from 'node:fs';
import { commitAll, git as gitIn, hasGit } from '@lic/support/git';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { lic } from '../../../testing/lic.ts';

it.skipIf(!hasGit)('two clerks lose no order (needs git)', { timeout: 120_000 }, async () => {
  await using directory = await TemporaryDirectory.make();
  const git = (clerk: string, ...args: string[]) => gitIn(directory.at(clerk), ...args);
  const commit = (clerk: string) => commitAll(directory.at(clerk));
  const run = (clerk: string, ...args: string[]) => lic(...args, '--office', directory.at(clerk));
  const issue = async (clerk: string, ...args: string[]): Promise<void> => {
    expect(await run(clerk, 'issue', ...args, '-k', directory.at('vendor.key'))).toMatchObject({ code: 0 });
    await commit(clerk);
  };
  await lic('keygen', '-o', directory.path);
  await run('one', 'office', 'init', '--vendor', 'vendor');
  await git('one', 'init');
  for (const customer of ['acme', 'bolt']) {
    const request = directory.at(`${customer}.json`);
    await lic('request', '--identity', directory.at(customer), '--address', 'tls://lic1:7411', '-o', request);
    await issue('one', customer, '--request', request, '--no-bind-hosts', '--product', 'studio=5', '--for', '1y');
  }
  // An office of 0.3.0 has no such file.
  rmSync(directory.at('one/.gitattributes'));
  await commit('one');
  await git('.', 'clone', 'one', 'other');

  for (const way of ['--rebase', '--no-rebase']) {
    await issue('one', 'acme', '--add', 'studio=1', '--reference', `PO${way}`);
    await issue('other', 'bolt', '--add', 'studio=2', '--reference', `PO${way}`);
    await git('other', 'pull', way, '--no-edit');
  }
  expect((await run('other', 'customers')).stdout).toMatch(/studio=7\n.*studio=9\n/);

  await issue('one', 'acme', '--add', 'studio=10', '--reference', 'PO-1');
  await issue('other', 'acme', '--add', 'studio=20', '--reference', 'PO-2');
  await expect(git('other', 'pull', '--no-rebase')).rejects.toMatchObject({ code: 1 });
  await commit('other');
  const stderr = expect.stringMatching(/PO-2.*PO-1.*lic issue acme --merge/s) as string;
  for (const command of [['customers'], ['customers', 'acme'], ['issue', 'acme', '--renew', '1y']])
    expect(await run('other', ...command)).toMatchObject({ code: 1, stderr });
  await issue('other', 'bolt', '--renew', '1y');
  await issue('other', 'acme', '--merge');
  expect(await run('other', 'customers', 'acme')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('studio=37') as string,
  });
});
