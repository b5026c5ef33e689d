// A maintainer's commands from the changesets to a registry, and a user's from there to a seat. Each test continues
// where the previous one has ended.
import { appendFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { freeBasePort } from '@lic/support/free-ports';
import { commitAll, git } from '@lic/support/git';
import { RunningProcess } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { buildMsMax } from './artifacts.ts';
import { LocalRegistry, missingRegistry } from './local-registry.ts';
import { maintainerClone, pnpm } from './maintainer-clone.ts';

const source = { type: 'git', url: 'git+https://example.com/lic.git' };

const product = `
import { readFileSync } from 'node:fs';
import { createClient } from '@lic/client/node';
import { tls } from '@lic/transport-tcp';

const client = createClient({
  servers: [0, 10, 20].map((step) => 'tls://127.0.0.1:' + (Number(process.argv[2]) + step)),
  vendorKey: readFileSync('../server/lic-triad/vendor/vendor.pub', 'utf8'),
  transports: [tls()],
});
await client.withLicense('compare', async () => console.log('at work under a seat'));
await client.close();
`;

let clone: TemporaryDirectory;
let registry: LocalRegistry;

const read = (path: string) => readFileSync(clone.at(path), 'utf8');
const manifest = (directory = '.') => JSON.parse(read(`${directory}/package.json`));
const run = (command: string, directory = '.') => sh(`${registry.only} ${command}`, clone.at(directory));
const publish = (variables = '') => run(`${variables} npx --no pnpm changeset publish`);
const tarballOf = (name: string) => `${name}-${manifest().version}.tgz`;
const published = () => registry.tarballs().map((path) => basename(path));

/** Fills `release`, once. */
async function packAll() {
  if (!readdirSync(clone.path).includes('release')) await run('npm run pack');
}

beforeAll(async () => {
  if (missingRegistry !== '') return;
  clone = await maintainerClone();
  registry = await LocalRegistry.start();
  writeFileSync(clone.at('package.json'), `${JSON.stringify({ ...manifest(), repository: source }, null, 2)}\n`);
}, buildMsMax);

afterAll(async () => {
  await registry?.[Symbol.asyncDispose]();
  await clone?.[Symbol.asyncDispose]();
});

beforeEach(({ skip }) => skip(missingRegistry !== '', missingRegistry));

describe('a release', { timeout: buildMsMax }, () => {
  it('gets its version and its changelog from `pnpm changeset version`', async () => {
    const previous = manifest().version;
    await run(`${pnpm} changeset version`);
    const { version } = manifest();
    expect(version).not.toBe(previous);
    for (const directory of ['apps/server', 'packages/client', 'clients/c'])
      expect(manifest(directory).version).toBe(version);
    const versioned = await git(clone.path, 'ls-files', '*/Chart.yaml', '*/_version.py', '*/Release.java');
    for (const path of versioned.trim().split('\n')) expect(read(path), path).toContain(version);
    expect(read('CHANGELOG.md').split(/^## /m)[1]).toMatch(new RegExp(`^${version}\n.*A trial release`, 's'));
    expect(readdirSync(clone.at('.changeset'))).toEqual(['config.json']);
    expect(await git(clone.path, 'ls-files', '--others', '--exclude-standard')).toBe('');
    await commitAll(clone.path);
  });

  it('is not published without the provenance that was asked for', async () => {
    // Outside a CI service, npm can't make one.
    await expect(publish('NPM_CONFIG_PROVENANCE=true')).rejects.toThrow(/provenance generation not supported/);
    expect(published()).toEqual([]);
  });

  it('has no tag while the registry has only a part of it', async () => {
    await registry.restart(['@lic/client']);
    await expect(publish()).rejects.toThrow(/Publishing @lic\/client@\S+ failed/);
    expect(published()).toContain(tarballOf('interfaces'));
    expect(published()).not.toContain(tarballOf('server'));
    expect(await git(clone.path, 'tag')).toBe('');
    await registry.restart();
  });

  it('is not completed from other sources', async () => {
    const before = published();
    appendFileSync(clone.at('packages/interfaces/README.md'), '\nA late change.\n');
    await commitAll(clone.path);
    await expect(publish()).rejects.toThrow(/has @lic\/interfaces@\S+ with different contents/);
    expect(published()).toEqual(before);
    await git(clone.path, 'reset', '--hard', 'HEAD^');
  });

  it('is completed by a rerun after a new build, and gets one tag', async () => {
    await run('npm run clean');
    expect(await publish()).toContain(`@lic/interfaces@${manifest().version} is already published`);
    expect(await git(clone.path, 'tag')).toBe(`v${manifest().version}\n`);
    expect(await git(clone.path, 'describe', '--tags', '--dirty')).toBe(`v${manifest().version}\n`);
  });

  it('consists of the tarballs of `npm run pack`', async () => {
    await packAll();
    const hashesOf = (files: string) => sh(`sha256sum ${files} | cut -c -64 | sort`, clone.path);
    expect(await hashesOf(registry.tarballs().join(' '))).toBe(await hashesOf('release/*.tgz'));
  });

  it('names the repository in its manifests', async () => {
    const repositoryOf = async (name: string) => JSON.parse(await run(`npm view --json ${name} repository`));
    expect(await repositoryOf('@lic/client')).toEqual({ ...source, directory: 'packages/client' });
    expect(await repositoryOf('lic')).toEqual(source);
  });

  it('satisfies publint and attw', async () => {
    expect(await run('node tooling/release/packaging.mjs release/*.tgz')).toBe('');
  });

  it.for([
    ['packages/client', 'lic-client'],
    ['apps/server', 'lic-server'],
  ] as const)('has the files that `pnpm pack` packs in %s, whatever was staged before', async ([directory, name]) => {
    mkdirSync(clone.at(directory, '.staged'));
    writeFileSync(clone.at(directory, '.staged/stale.js'), '');
    const packed = clone.at(directory, '.staged', tarballOf(name));
    expect(await run(`${pnpm} pack`, directory)).toContain(packed);
    expect(readdirSync(clone.at(directory, '.staged'))).toEqual([tarballOf(name)]);
    await packAll();

    await using unpacked = await TemporaryDirectory.make();
    const unpack = (from: string, to: string) => `mkdir ${to} && tar -xf ${clone.at(from, tarballOf(name))} -C ${to}`;
    await sh(
      `${unpack(`${directory}/.staged`, 'pnpm')}; ${unpack('release', 'npm')}; diff -r -x package.json pnpm npm`,
      unpacked.path,
    );
    // pnpm reorders the keys of the manifest.
    const manifestIn = (tool: string) => JSON.parse(readFileSync(unpacked.at(tool, 'package/package.json'), 'utf8'));
    expect(manifestIn('pnpm')).toEqual(manifestIn('npm'));
  });

  it('gives a user a triad, a client and a seat', async () => {
    await using user = await TemporaryDirectory.make();
    await sh('mkdir server product && echo {} >product/package.json', user.path);
    await sh(`${registry.forScope} npm install @lic/client @lic/transport-tcp`, user.at('product'));
    writeFileSync(user.at('product/product.mjs'), product);
    expect(await sh(`${registry.only} npx --yes lic --version`, user.path)).toBe(`${manifest().version}\n`);

    const port = await freeBasePort();
    const command = `cd ${user.at('server')} && exec ${registry.forScope} npx --yes @lic/server triad --base-port ${port}`;
    const triad = new RunningProcess('setsid', 'bash', '-c', command);
    try {
      await triad.line('The triad is running.');
      expect(await sh(`node product.mjs ${port}`, user.at('product'))).toBe('at work under a seat\n');
    } finally {
      // Like Ctrl-C, this reaches the whole process group. npx would not pass a signal on.
      if (triad.isRunning) process.kill(-triad.pid, 'SIGINT');
      await triad.ended();
    }
  });
});
