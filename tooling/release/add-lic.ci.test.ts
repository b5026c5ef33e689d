// Runs the manual's installation commands with each package manager, against a registry that records all requests.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { inTool } from '@lic/support/cache';
import { freeBasePort } from '@lic/support/free-ports';
import { inRepository } from '@lic/support/repository';
import { outputOf, sh } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { writeScriptFor } from './add-lic-script.mjs';
import { write, writeJson } from './files.mjs';
import { writeAddScript } from './pack.mjs';
import { startRecordingRegistry } from './recording-registry.ts';

/** `program` is absent for the machine's own npm. Yarn 4 has no `node_modules`, so `yarn node` runs programs. */
interface Manager {
  readonly title: string;
  readonly name: string;
  readonly program?: string;
  readonly frozen: string;
  readonly node?: string;
}

const tool = (name: string, path: string) => inTool(name, 'node_modules', path);
const frozen = 'install --frozen-lockfile';
const npm = { title: 'npm', name: 'npm', frozen: 'ci' };
const pnpm = { title: 'pnpm 10', name: 'pnpm', program: inRepository('node_modules/pnpm/bin/pnpm.cjs'), frozen };
const managers: readonly Manager[] = [
  npm,
  { ...npm, title: 'npm 10', program: tool('oldest-npm', 'npm/bin/npm-cli.js') },
  { ...npm, title: 'npm 12', program: tool('newest-npm', 'npm/bin/npm-cli.js') },
  pnpm,
  { title: 'pnpm 12', name: 'pnpm', program: tool('newest-pnpm', '@pnpm/exe.linux-x64/pnpm'), frozen },
  { title: 'Yarn 1', name: 'yarn', program: tool('yarn-classic', 'yarn/bin/yarn.js'), frozen },
  {
    title: 'Yarn 4',
    name: 'yarn',
    program: tool('yarn-berry', '@yarnpkg/cli-dist/bin/yarn.js'),
    frozen: 'install --immutable',
    node: 'yarn node',
  },
  { title: 'Bun', name: 'bun', program: tool('other-runtimes', '@oven/bun-linux-x64/bin/bun'), frozen },
];

const scratch = await TemporaryDirectory.make();
const registry = await startRecordingRegistry();
const release = scratch.at('release');

beforeAll(async () => {
  await outputOf([process.execPath, join(import.meta.dirname, 'pack-offline.mjs'), release, '@lic/server']);
  for (const name of readdirSync(release)) if (name.endsWith('.tar')) rmSync(join(release, name));
  writeAddScript(release);
});
afterEach(() => expect(registry.refused.splice(0)).toEqual([]));
afterAll(async () => {
  await registry.stop();
  await scratch[Symbol.asyncDispose]();
});

function codeBlock(page: string, heading: string): string {
  const blocks = readFileSync(inRepository(page), 'utf8').split('```');
  return blocks.find((text) => text.startsWith(`${heading}\n`))?.slice(heading.length) ?? expect.unreachable(heading);
}

let machineCount = 0;

/** A project on a machine that has empty caches, and no registry but the recording one. */
function newMachine({ name, program, node = 'node' }: Manager) {
  const home = scratch.at(`machine-${++machineCount}`);
  const project = join(home, 'my project');
  writeJson(join(project, 'package.json'), { name: 'product', private: true });
  const settings = `
    unset CI \${!npm_config_@} \${!NPM_CONFIG_@} \${!XDG_@}
    export HOME='${home}' DO_NOT_TRACK=1 {npm,pnpm}_config_registry=${registry.url}
    export {npm,pnpm}_config_update_notifier=false npm_config_audit=false npm_config_fetch_retries=0
    export YARN_NPM_REGISTRY_SERVER=${registry.url} YARN_UNSAFE_HTTP_WHITELIST=127.0.0.1
    export YARN_ENABLE_TELEMETRY=0 YARN_ENABLE_IMMUTABLE_INSTALLS=false YARN_ENABLE_HARDENED_MODE=0
    export YARN_CACHE_FOLDER='${home}/yarn-cache'
    ${program === undefined ? '' : `${name}() { ${/\.c?js$/.test(program) ? 'node' : ''} '${program}' "$@"; }`}`;
  write(join(home, '.yarnrc'), `registry "${registry.url}"\ndisable-self-update-check true\n`);
  const run = (script: string, directory = '.') => sh(`${settings}\n${script}`, join(project, directory));
  return {
    project,
    run,
    /** Runs a block of install.md, which is written for pnpm. */
    follow: (block: string) => run(codeBlock('docs/run/install.md', `sh ${block}`).replaceAll('pnpm', name)),
    evaluate(source: string, directory = '.') {
      write(join(project, directory, 'program.mjs'), source);
      return run(`${node} program.mjs`, directory);
    },
  };
}

function machineWithRelease(manager: Manager, directory = 'lic-packages') {
  const machine = newMachine(manager);
  cpSync(release, join(machine.project, directory), { recursive: true });
  return machine;
}

/** Prints the packages that resolve to more than one directory, from the project or from each other. */
const printDuplicates = `
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
const manifests = new Map([[process.cwd() + '/package.json', 'product']]);
for (const [path] of manifests)
  for (const name of Object.keys(JSON.parse(readFileSync(path, 'utf8')).dependencies ?? {}))
    if (name.startsWith('@lic/')) manifests.set(createRequire(path).resolve(name + '/package.json'), name);
console.log('duplicates:', [...manifests.values()].filter((name, index, all) => all.indexOf(name) < index));`;

const importClient = `${printDuplicates}
import { createClient } from '@lic/client';
import { tls } from '@lic/transport-tcp';
console.log(typeof createClient, typeof tls);`;
const clientImported = 'duplicates: []\nfunction function\n';

const takeSeat = `${printDuplicates}
import { startTestServer } from '@lic/server/testing';
const server = await startTestServer({ features: [{ name: 'compare' }] });
console.log(await server.client().withLicense('compare', ({ feature }) => feature));
await server.stop();`;

const runOwnServers = `${printDuplicates}
import { fileLogStore, raft } from '@lic/consensus';
import { createServer } from '@lic/server-app';
import { tcp } from '@lic/transport-tcp';
await import('./sign.mjs');
const servers = ['a', 'b', 'c'].map((name) => createServer({
  ...JSON.parse(readFileSync('site/' + name + '.json', 'utf8')),
  transports: [tcp()],
  consensus: raft(),
  store: fileLogStore({ directory: 'site/' + name + '/log' }),
  readLicense: async () => readFileSync('site/license.json', 'utf8'),
  isNew: true,
}));
await Promise.all(servers.map((server) => server.start()));
await Promise.all(servers.map((server) => server.joined));
console.log('joined');
await Promise.all(servers.map((server) => server.stop()));`;

/** Two small packages stand in for a release, so that there can be two versions. */
async function writeSmallRelease(directory: string, version: string): Promise<void> {
  await using sources = await TemporaryDirectory.make();
  mkdirSync(directory, { recursive: true });
  const dependencies = { client: { '@lic/runtime': version }, runtime: {} };
  for (const [name, needed] of Object.entries(dependencies)) {
    writeJson(sources.at('package/package.json'), { name: `@lic/${name}`, version, dependencies: needed });
    const exported = name === 'client' ? "require('@lic/runtime')" : `'${version}'`;
    write(sources.at('package/index.js'), `module.exports = ${exported};`);
    await outputOf(['tar', '-czf', join(directory, `lic-${name}-${version}.tgz`), 'package'], sources.path);
  }
  writeScriptFor(directory, {
    '@lic/client': { tarball: `lic-client-${version}.tgz`, needs: ['@lic/runtime'] },
    '@lic/runtime': { tarball: `lic-runtime-${version}.tgz`, needs: [] },
  });
}

describe.for(managers)('$title', { tags: 'long' }, (manager) => {
  const { name, program } = manager;
  beforeEach(({ skip }) => skip(program !== undefined && !existsSync(program), 'needs node tooling/ci/install.mjs'));

  it('installs the client, and again from the lockfile on another machine', async () => {
    const first = machineWithRelease(manager);
    await first.follow('add-client');
    expect(await first.evaluate(importClient)).toBe(clientImported);

    const second = newMachine(manager);
    const isCommitted = (path: string) => !/^(node_modules|\.yarn|\.pnp\..*)$/.test(basename(path));
    cpSync(first.project, second.project, { recursive: true, filter: isCommitted });
    rmSync(first.project, { recursive: true });
    await second.run(`${name} ${manager.frozen}`);
    expect(await second.evaluate(importClient)).toBe(clientImported);
  });

  it('installs @lic/server, which grants a seat', async () => {
    const machine = machineWithRelease(manager);
    await machine.follow('add-server');
    expect(await machine.evaluate(takeSeat)).toBe('duplicates: []\ncompare\n');
    const lic = name === 'yarn' ? 'yarn run lic' : 'node_modules/.bin/lic';
    expect(await machine.run(`${lic} --version`)).toMatch(/^\d+\.\d+\.\d+$/m);
    expect(registry.forwarded).toContain('/zod');
  });

  it('installs the parts of a server, which form a triad', async () => {
    const machine = machineWithRelease(manager);
    await machine.follow('add-server-app');
    const sign = codeBlock('docs/run/custom/build-a-server.md', 'js sign.mjs');
    write(join(machine.project, 'sign.mjs'), sign.replace('7411', String(await freeBasePort())));
    expect(await machine.evaluate(runOwnServers)).toBe('duplicates: []\njoined\n');
  });

  it('installs and upgrades in a workspace that has overrides of its own', async () => {
    const { project, run, evaluate } = newMachine(manager);
    const own = { 'left-pad': '1.3.0' };
    const overrides = name === 'pnpm' ? { pnpm: { overrides: own } } : { overrides: own };
    writeJson(join(project, 'package.json'), { private: true, workspaces: ['apps/*'], ...overrides });
    if (name === 'pnpm') write(join(project, 'pnpm-workspace.yaml'), 'packages:\n  - apps/*\n');
    writeJson(join(project, 'apps/one/package.json'), { name: 'one', version: '1.0.0', type: 'module' });
    const printVersion = `${printDuplicates}\nconsole.log((await import('@lic/client')).default);`;

    for (const [version, added] of Object.entries({ '1.0.0': '@lic/client @lic/runtime', '1.1.0': '' })) {
      await writeSmallRelease(join(project, 'lic-packages'), version);
      await run(`node ../../lic-packages/add-lic.mjs ${name} ${added}`, 'apps/one');
      await run(`${name} install`);
      expect(await evaluate(printVersion, 'apps/one')).toBe(`duplicates: []\n${version}\n`);
    }
  });
});

it("the README's commands install the client", async () => {
  const machine = machineWithRelease(npm);
  const readme = readFileSync(inRepository('README.md'), 'utf8');
  await machine.run(/^node lic-packages.*\n.*/m.exec(readme)?.[0] ?? expect.unreachable());
  expect(await machine.evaluate(importClient)).toBe(clientImported);
});

describe('without the script', () => {
  const command = codeBlock('docs/run/install.md', 'sh client-alone');

  it('npm installs the tarballs of one command, though it may look up their names', async () => {
    const machine = machineWithRelease(npm, '.');
    await machine.run(command);
    expect(await machine.evaluate(importClient)).toBe(clientImported);
    expect(registry.refused.splice(0).filter((path) => path.endsWith('.tgz'))).toEqual([]);
  });

  it('pnpm needs the @lic dependencies from a registry', async () => {
    const adding = machineWithRelease(pnpm, '.').run(command.replace('npm install', 'pnpm add'));
    await expect(adding).rejects.toThrow('ERR_PNPM_FETCH_404');
    expect(registry.refused.splice(0).join()).toContain('/@lic/');
  });
});
