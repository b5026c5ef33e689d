import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { commitAll, git, hasGit } from '@lic/support/git';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { Office } from '../office/office.ts';
import { Sales } from '../sales/sales.ts';
import { httpOffice, workingSigner } from '../testing/http-office.ts';

const renewal = { type: 'renewal', customer: 'old', reference: 'in-2', until: '2030-01-31' };

/** A served office whose last commit conflicts with the branch `clerk`, and has the sale to `late`. */
async function divergedOffice() {
  const served = await httpOffice();
  const { path } = served.sample.directory;
  const commit = (note: string): Promise<void> => {
    writeFileSync(`${path}/notes.txt`, note);
    return commitAll(path);
  };
  const oldKey = await served.sell('old');
  const post = await served.shop();
  await git(path, 'init', '--initial-branch', 'clerk');
  await commit('base');
  await git(path, 'branch', 'main');
  await commit('clerk');
  await git(path, 'checkout', 'main');
  await commit('service');
  await served.start();
  const key = await served.sell('late');
  const { token } = (await served.activate(key)).body;
  await commitAll(path);
  const stop = (...command: string[]) => expect(git(path, ...command)).rejects.toThrow('Command failed');
  return Object.assign(served, { path, oldKey, key, token: token as string, post, stop });
}

describe.skipIf(!hasGit)('while git is in the middle of an operation (needs git)', () => {
  it('an order during a rebase is refused, so its abort deletes nothing that was answered', async () => {
    await using served = await divergedOffice();
    const { path, key, token, post } = served;
    await served.stop('pull', '--rebase', '.', 'clerk');
    const statuses = async () =>
      [await served.activate(key), await served.refresh(token), await post(renewal)].map(({ status }) => status);
    const before = await git(path, 'status', '--porcelain');
    expect(await statuses()).toEqual([503, 503, 503]);
    await served.start();
    expect(await statuses()).toEqual([503, 503, 503]);
    expect(await served.health()).toBe('503 merging');
    expect((await served.ask('/metrics')).body).toContain('lic_office_problems{kind="merging"} 1');
    expect(await git(path, 'status', '--porcelain')).toBe(before);

    await git(path, 'rebase', '--abort');
    expect(await statuses()).toEqual([200, 200, 200]);
    expect(await served.health()).toBe('200');
    expect((await new Sales(served.clerk).sale('old')).paidUntil).toBe('2030-01-31');
  });

  it('a service starts despite conflict markers in the catalog, and clerks can still change the office', async () => {
    await using served = await divergedOffice();
    await served.stop('merge', 'clerk');
    await served.clerk.issue({ customer: 'old', renew: '1y' }, { confirmed: true });
    expect(await served.clerk.migrate()).toBe(false);
    appendFileSync(`${served.path}/catalog.yaml`, '\n<<<<<<< HEAD\n');
    await served.start();
    expect(await served.health()).toBe('503 merging');
  });

  it('a change is not committed if git has begun since it was decided', async () => {
    await using served = await divergedOffice();
    const sign = (message: Uint8Array) => served.stop('merge', 'clerk').then(() => workingSigner.sign(message));
    await served.start({ signers: [{ ...workingSigner, sign }] });
    const journal = readFileSync(served.sample.journalPath('old'), 'utf8');
    expect((await served.activate(served.oldKey)).status).toBe(503);
    expect(readFileSync(served.sample.journalPath('old'), 'utf8')).toBe(journal);
  });

  it('each operation is noticed, in a subdirectory of a worktree', async () => {
    await using folder = await TemporaryDirectory.make();
    const [main, tree] = [folder.at('main'), folder.at('tree')];
    mkdirSync(main);
    await git(main, 'init', '--initial-branch', 'main');
    await Office.create(`${main}/sales/office`, { vendor: 'vendor' });
    for (const note of ['one', 'two', 'three']) {
      writeFileSync(`${main}/notes.txt`, note);
      await commitAll(main);
    }
    await git(main, 'worktree', 'add', tree, 'HEAD~2');
    writeFileSync(`${tree}/notes.txt`, 'other');
    await commitAll(tree);
    writeFileSync(folder.at('patch'), await git(main, 'format-patch', '-1', '--stdout'));
    const { store } = new Office(`${tree}/sales/office`);
    const stop = await store.serve();
    for (const command of ['merge', 'rebase', 'cherry-pick', 'revert', 'am']) {
      await expect(git(tree, command, command === 'am' ? folder.at('patch') : 'main')).rejects.toThrow('failed');
      await expect(store.read('catalog.yaml'), command).rejects.toThrow('merge or rebase is in progress');
      await git(tree, command, '--abort');
      expect(await store.list('shop')).toEqual([]);
    }
    await expect(git(tree, 'merge', 'main')).rejects.toThrow('failed');
    await stop();
    expect(await store.list('shop')).toEqual([]);
  });
});
