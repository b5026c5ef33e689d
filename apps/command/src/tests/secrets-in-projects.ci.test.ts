import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadOrMakeAdminToken } from '@lic/common/src/config/admin-token.ts';
import { readSigningKey } from '@lic/common/src/keys/signing-key.ts';
import { JobFiles } from '@lic/jobs/src/slurm/job-files.ts';
import { runtime } from '@lic/runtime';
import { writeSecretFile } from '@lic/runtime/internal/files';
import { execFileAsync } from '@lic/support/children';
import { commitAll, git, hasGit } from '@lic/support/git';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { describe, expect, it } from 'vitest';
import { lic } from '../testing/lic.ts';

const manifest = (fields: object = {}): string => JSON.stringify({ name: 'product', version: '1.0.0', ...fields });
const sale = ['--product', 'studio=1', '--for', '1y', '--machines', '1'];

async function makeProject(files: Readonly<Record<string, string>> = {}) {
  const directory = await TemporaryDirectory.make();
  const output = async (program: string, args: readonly string[], below = '.'): Promise<string> =>
    (await execFileAsync(program, args, { cwd: directory.at(below) })).stdout;
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(directory.at(name)), { recursive: true });
    writeFileSync(directory.at(name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  return Object.assign(directory, {
    write,
    git: (...args: string[]) => git(directory.path, ...args),
    secret: (name: string) => writeSecretFile(directory.at(name), 'secret', runtime),
    async succeeds(...args: string[]): Promise<void> {
      const { code, stderr } = await lic(...args);
      expect(code, stderr).toBe(0);
    },
    /** What `git add -A` would add. */
    async offered(below?: string): Promise<string[]> {
      const names = await output('git', ['ls-files', '-z', '--others', '--exclude-standard'], below);
      return names.split('\0').filter(Boolean);
    },
    async packed(): Promise<string[]> {
      const args = ['pack', '--dry-run', '--json', '--offline', '--no-update-notifier'];
      const [{ files: packed }]: [{ files: { path: string }[] }] = JSON.parse(await output('npm', args));
      return packed.map(({ path }) => path).sort();
    },
  });
}

async function makeRepository(files: Readonly<Record<string, string>>) {
  const project = await makeProject(files);
  await project.git('init');
  await commitAll(project.path);
  return project;
}

describe.skipIf(!hasGit || process.platform === 'win32')('secrets in a project', { tags: 'slow' }, () => {
  it("leaves the tutorials' secrets out of a repository and a package that come later, also after a stash", async () => {
    await using project = await makeProject({ 'product.mjs': '' });
    const office = ['--office', project.at('office')];
    await project.succeeds('keygen', '-o', project.at('keys'));
    await project.succeeds('office', 'init', '--vendor', 'acme', ...office);
    await project.succeeds('sell', 'ann', '--product', 'studio=1', '--for', '1y', '--machines', '1', ...office);
    appendFileSync(project.at('office/catalog.yaml'), 'hosting: { addresses: ["tls://127.0.0.1:7443"] }\n');
    await project.succeeds('office', 'hosting-secret', '-o', project.at('hosting.secret'), ...office);
    await project.succeeds('office', 'export', '--with-keys', '-o', project.at('export.csv'), ...office);
    await project.succeeds('identity', '--out', project.at('server'));
    for (const draft of ['.hosting.secret.new', 'office/.office.secret.new']) project.write(draft, 'secret');

    project.write('package.json', manifest());
    await project.git('init');
    const offered = await project.offered();
    expect(offered).toEqual(expect.arrayContaining(['keys/vendor.pub', 'office/catalog.yaml', 'product.mjs']));
    expect(offered.filter((name) => /\.(?:key|secret|csv|new)$/.test(name))).toEqual([]);

    await project.git('add', 'package.json');
    await project.git('commit', '-m', 'Begin');
    await project.git('stash', '-u');
    expect(existsSync(project.at('office/office.secret'))).toBe(true);
    expect([await project.offered(), await project.packed()]).toEqual([[], ['package.json']]);
  });

  it('protects any name, and heeds `files` and the ignore files that are there', async () => {
    await using project = await makeRepository({
      'package.json': manifest({ files: ['a', 'b', 'c'] }),
      '.gitignore': '.env',
      'a/ab.csv': '',
      'b/.npmignore': '*.secret\n',
      'c/.gitignore': '*.secret\n',
    });
    const odd = ['[a]b.csv', '#1', '!x', '{a,b}.csv', 'a (1).csv', 'space ', 'ü+.csv'].map((name) => `a/${name}`);
    for (const name of [...odd, 'root.secret', 'b/one.secret', 'c/one.secret']) await project.secret(name);
    expect(readFileSync(project.at('.gitignore'), 'utf8')).toMatch(/^\.env\n/);
    await project.git('stash', '-u');
    expect([await project.offered(), await project.packed()]).toEqual([[], ['a/ab.csv', 'package.json']]);
    expect(['.npmignore', 'c/.npmignore'].filter((name) => existsSync(project.at(name)))).toEqual([]);
  });

  it.each([
    ['a tracked file', { 'x.secret': 'old' }, 'git tracks'],
    ['a root that `files` includes', { 'package.json': manifest({ files: ['*'] }) }, 'npm packs'],
    ["a user's .gitignore in a package", { 'package.json': manifest(), '.gitignore': '.env\n' }, '/x.secret is'],
    ["a user's .npmignore", { 'package.json': manifest(), '.npmignore': 'test\n' }, '.npmignore'],
  ])('refuses %s, changes nothing, and names a path that it accepts', async (_, files, reason) => {
    await using project = await makeRepository(files);
    await expect(project.secret('x.secret')).rejects.toMatchObject({
      code: 'SECRET_PATH_UNSAFE',
      message: expect.stringContaining(reason),
      details: { safePath: project.at('secrets/x.secret') },
    });
    await project.git('diff', '--exit-code');
    expect(existsSync(project.at('x.secret'))).toBe('x.secret' in files);
    mkdirSync(project.at('secrets'));
    await project.secret('secrets/x.secret');
    expect(await project.offered()).toEqual([]);
  });

  it('refuses in a command, and does not write through a linked .gitignore', async () => {
    await using project = await makeRepository({ rules: '', 'keys/notes': '' });
    symlinkSync('../rules', project.at('keys/.gitignore'));
    const refusal = { code: 2, stderr: expect.stringContaining('SECRET_PATH_UNSAFE') };
    expect(await lic('keygen', '-o', project.at('keys'))).toMatchObject(refusal);
    expect([existsSync(project.at('keys/vendor.key')), readFileSync(project.at('rules'), 'utf8')]).toEqual([false, '']);
  });

  it("holds in a linked worktree and a submodule while the user's .gitignore is stashed", async () => {
    await using library = await makeRepository({ '.gitignore': 'dist\n' });
    await using project = await makeRepository({ '.gitignore': 'dist\n' });
    await project.git('worktree', 'add', 'tree');
    await project.git('-c', 'protocol.file.allow=always', 'submodule', 'add', library.path, 'module');
    for (const below of ['tree', 'module']) {
      await project.secret(`${below}/x.secret`);
      await git(project.at(below), 'stash', '-u');
      expect(readFileSync(project.at(below, '.gitignore'), 'utf8')).toBe('dist\n');
      expect([existsSync(project.at(below, 'x.secret')), await project.offered(below)]).toEqual([true, []]);
    }
  });

  it('protects an older key and office when they are used, and warns of a tracked key', async () => {
    await using project = await makeRepository({ 'package.json': manifest() });
    const office = ['--office', project.at('office')];
    await project.succeeds('keygen', '-o', project.at('keys'));
    await project.succeeds('office', 'init', '--vendor', 'acme', ...office);
    await project.succeeds('office', 'shop-token', ...office);
    for (const name of ['keys/.gitignore', '.git/info/exclude']) rmSync(project.at(name));
    project.write('office/.gitignore', '\n# Private keys\n*.key\n*.pem\noffice.secret\n');

    const trial = ['--product', 'studio=1', '--trial', '30d', '-k', project.at('keys/vendor.key'), ...office];
    await project.succeeds('issue', 'one', ...trial, '-o', project.at('one.lic'));
    await project.git('stash', '-u');
    expect([await project.offered(), await project.packed()]).toEqual([[], ['package.json']]);

    await project.git('stash', 'pop');
    await project.git('add', '-f', 'keys/vendor.key');
    const { stderr } = await lic('issue', 'two', ...trial, '-o', project.at('two.lic'));
    expect(stderr).toContain('can leak: git tracks this file');
  });

  it("lets a stash with the user's .gitignore return after the key was used", async () => {
    await using project = await makeRepository({ notes: '' });
    project.write('.gitignore', 'dist\n');
    await project.succeeds('keygen', '-o', project.path);
    await project.git('stash', '-u');
    await readSigningKey(project.at('vendor.key'));
    await project.git('stash', 'pop');
    expect(await project.offered()).toEqual(['.gitignore', 'vendor.pub']);
  });

  it.for<{ layout: string; files: Record<string, string> }>([
    { layout: 'a repository', files: { notes: '' } },
    { layout: 'a package', files: { 'package.json': manifest(), '.gitignore': '.env\n' } },
  ])("ignores the office's secret in a clone of the first commit in $layout", async ({ files }) => {
    await using project = await makeRepository(files);
    await project.succeeds('office', 'init', '--vendor', 'acme', '--office', project.at('office'));
    await project.succeeds('sell', 'ann', ...sale, '--office', project.at('office'));
    await project.git('stash', '-u');
    expect([existsSync(project.at('office/office.secret')), await project.offered()]).toEqual([true, []]);
    await project.git('stash', 'pop');
    await commitAll(project.path);
    await project.git('clone', '.', 'clone');
    project.write('clone/office/office.secret', 'secret');
    expect(await project.offered('clone')).toEqual([]);
  });

  it.for<{ layout: string; files: Record<string, string>; isGitFirst: boolean }>([
    { layout: 'a package in a repository', files: { 'package.json': manifest() }, isGitFirst: true },
    { layout: 'a package whose repository comes later', files: { 'package.json': manifest() }, isGitFirst: false },
    { layout: 'a repository without a package', files: {}, isGitFirst: true },
  ])('ignores the vendor key and the secret during a stash and in a clone of $layout', async (layout) => {
    await using project = await makeProject({ ...layout.files, notes: '' });
    const office = ['--office', project.at('office')];
    if (layout.isGitFirst) await project.git('init');
    await project.succeeds('keygen', '-o', project.at('keys'));
    await project.succeeds('office', 'init', '--vendor', 'acme', ...office);
    await project.succeeds('sell', 'ann', ...sale, ...office);
    await project.git('init');
    await project.git('add', 'notes', ...Object.keys(layout.files));
    await project.git('commit', '-m', 'Begin');

    await project.git('stash', '-u');
    await readSigningKey(project.at('keys/vendor.key'));
    expect(await project.offered()).toEqual([]);
    if ('package.json' in layout.files) expect(await project.packed()).toEqual(['notes', 'package.json']);
    await project.git('stash', 'pop');

    await commitAll(project.path);
    await project.git('clone', '.', 'clone');
    for (const name of ['keys/vendor.key', 'office/office.secret']) project.write(`clone/${name}`, 'secret');
    expect(await project.offered('clone')).toEqual([]);
  });

  it("restores the rules for clones in the package's .gitignore when the secrets are used", async () => {
    await using project = await makeRepository({ 'package.json': manifest() });
    const office = ['--office', project.at('office')];
    await project.succeeds('keygen', '-o', project.at('keys'));
    await project.succeeds('office', 'init', '--vendor', 'acme', ...office);
    await project.succeeds('sell', 'ann', ...sale, ...office);
    project.write('.gitignore', 'node_modules\n');
    for (const _ of [1, 2]) {
      await readSigningKey(project.at('keys/vendor.key'));
      await project.succeeds('customers', ...office);
    }
    const rules = readFileSync(project.at('.gitignore'), 'utf8').match(/^(?:node_modules|.*\.key|.*\.secret)$/gm);
    expect(rules).toEqual(['node_modules', '/keys/vendor.key', '/office/office.secret']);
  });

  it("protects a secret beside the package's .gitignore that lic has created for clones", async () => {
    await using project = await makeRepository({ 'package.json': manifest() });
    await project.succeeds('keygen', '-o', project.at('keys'));
    await project.secret('x.secret');
    await project.git('stash', '-u');
    expect([await project.offered(), await project.packed()]).toEqual([[], ['package.json']]);
  });

  it('adds no rule for clones for a key in an ignored directory', async () => {
    await using project = await makeRepository({ '.gitignore': 'keys/\n' });
    await project.succeeds('keygen', '-o', project.at('keys'));
    expect(readFileSync(project.at('.gitignore'), 'utf8')).toBe('keys/\n');
  });

  it("ignores the office's secret in a clone of a repository that was created just before the office", async () => {
    await using project = await makeProject();
    await project.git('init');
    await project.succeeds('office', 'init', '--vendor', 'acme', '--office', project.path);
    await project.succeeds('sell', 'ann', ...sale, '--office', project.path);
    await commitAll(project.path);
    await project.git('clone', '.', 'clone');
    project.write('clone/office.secret', 'secret');
    expect(await project.offered('clone')).toEqual([]);
  });

  it("ignores the office's secret in clones of a later repository, before and after they get its .gitignore", async () => {
    await using project = await makeProject();
    const sell = [...sale, '--office', project.at('office')];
    await project.succeeds('office', 'init', '--vendor', 'acme', '--office', project.at('office'));
    await project.succeeds('sell', 'bob', ...sell);
    await git(project.at('office'), 'init');
    await commitAll(project.at('office'));
    await project.git('clone', 'office', 'early');
    await project.succeeds('customers', '--office', project.at('early'));

    await project.succeeds('sell', 'ann', ...sell);
    await commitAll(project.at('office'));
    await project.git('clone', 'office', 'late');
    for (const clone of ['early', 'late']) {
      project.write(`${clone}/office.secret`, 'secret');
      expect(await project.offered(clone)).toEqual([]);
    }
    await git(project.at('early'), 'pull');
  });

  it("offers the user's later rules in a repository's top .gitignore", async () => {
    await using project = await makeRepository({ notes: '' });
    await project.secret('x.secret');
    appendFileSync(project.at('.gitignore'), 'dist\n');
    expect(await project.offered()).toEqual(['.gitignore']);
    await project.git('stash', '-u');
    expect([existsSync(project.at('x.secret')), await project.offered()]).toEqual([true, []]);
  });

  it("ignores a new server's log and usage record", async () => {
    await using project = await makeRepository({ notes: '' });
    await loadOrMakeAdminToken(project.at('data'));
    for (const name of ['data/log/owner.rec', 'data/usage/day.jsonl', 'data/notes']) project.write(name, '');
    expect(await project.offered()).toEqual(['data/notes']);
  });

  it("ignores Slurm's job files, and refuses a tracked file for a borrow", async () => {
    await using project = await makeRepository({ 'seats.borrow': '' });
    const jobs = await JobFiles.open(project.at('jobs'));
    await jobs.request('1', { key: '0'.repeat(32), identity: { user: 'ann', host: 'a' }, seats: {}, untilMs: 0 });
    expect(await project.offered()).toEqual([]);
    const { stdout, stderr } = await lic('borrow', 'compare', '--for', '1d', '--file', project.at('seats.borrow'));
    expect(stdout + stderr).toContain('git tracks this file');
  });
});
