// @module-tag long
// lic.exe and the client on Node for Windows, under Wine. The tests share one triad, and the last one stops it.

import { appendFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { freeBasePort } from '@lic/support/free-ports';
import { patientOptions } from '@lic/support/patient-profile';
import { inRepository } from '@lic/support/repository';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { triadStatus } from '@lic/support/triad-status';
import type { ReadyServer } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { build } from 'esbuild';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { buildMsMax } from '../installed/artifacts.ts';
import { copyPrograms } from './windows-machine.ts';
import { missingForWine, nodeExe, Wine, type WineProcess, windowsPath } from './wine.ts';

const missing = missingForWine();
const timeout = 240_000;
let directory: TemporaryDirectory;
let wine: Wine;
let triad: WineProcess;
let servers: readonly ReadyServer[];

const start = (...args: readonly string[]) => wine.start(directory.at('lic.exe'), ...args);
const lic = (...args: readonly string[]) => start(...args).ended();
const underSeat = ['run', '--feature', 'compare'];
const inTriad = (...names: readonly string[]) => directory.at('triad', ...names);
const status = () =>
  triadStatus(
    servers.map(({ name }) => inTriad(name, 'config.yaml')),
    inTriad('vendor', 'vendor.pub'),
  );
const held = (count: number) =>
  until(`${count} grants`, () => status().then(({ grants }) => grants.length === count && grants));

/** Prints its process id, and runs until it is killed or the file `done` exists. */
const waiting = [
  'node',
  '-e',
  'console.log("pid",process.pid);setInterval(()=>fs.existsSync("done")&&process.exit(),50)',
];

async function finish(run: WineProcess): ReturnType<WineProcess['ended']> {
  await writeFile(directory.at('done'), '');
  return run.ended().finally(() => rm(directory.at('done')));
}

/** Bundles a program, since Wine hides from Node that pnpm's directories are links. */
async function bundled(entry: string, name: string): Promise<string> {
  const js = "import { createRequire as requireFor } from 'node:module'; const require = requireFor(import.meta.url);";
  const outfile = directory.at(name);
  const options = { bundle: true, platform: 'node', format: 'esm', target: 'node20', banner: { js } } as const;
  await build({ ...options, entryPoints: [entry], outfile, conditions: ['@lic/source'] });
  return outfile;
}

beforeAll(async () => {
  if (missing !== '') return;
  directory = await TemporaryDirectory.make();
  wine = new Wine(directory.path);
  await wine.boot();
  await copyPrograms(directory.path, directory.path);
  const settings = [...patientOptions, '--set', 'failback=sticky', '--base-port', String(await freeBasePort())];
  triad = start('triad', '--dir', 'triad', '--json', ...settings);
  const ready = JSON.parse(await triad.line('"ready"')) as { servers: ReadyServer[]; vendorKey: string };
  servers = ready.servers;
  wine.env['LIC_SERVERS'] = servers.map(({ addresses }) => addresses[0]?.replace('tcp:', 'tls:')).join(',');
  wine.env['LIC_VENDOR_KEY'] = ready.vendorKey;
}, buildMsMax);

beforeEach(({ skip }) => skip(missing !== '', missing));

afterAll(async () => {
  if (missing !== '') return;
  await wine.shutDown();
  await directory[Symbol.asyncDispose]();
});

it('lic run starts batch files and npm, whose arguments stay text', { timeout }, async () => {
  await mkdir(directory.at('R&D (x86)'));
  await writeFile(directory.at('args.cjs'), 'console.log(JSON.stringify(process.argv.slice(2))); process.exit(7)');
  await writeFile(directory.at('R&D (x86)', 'tool.cmd'), '@node args.cjs %*\r\n');
  // Wine's cmd.exe expands `%` in a batch file's arguments once more, which Windows does not.
  const args = [
    'a b',
    '',
    'x&y|z>w',
    '^(!OS!)',
    'é€日',
    'C:\\a b\\',
    'say "hi"',
    '"&echo>injected&"',
    'q\\"r',
    'a,b;c=d',
  ];
  const { code, output } = await lic(...underSeat, '--', 'R&D (x86)\\tool', ...args);
  expect([code, output]).toEqual([7, `${JSON.stringify(args)}\n`]);
  expect(await lic(...underSeat, '--', 'npm', '--version')).toEqual({
    code: 0,
    output: expect.stringMatching(/^\d+\.\d+\.\d+$/m),
  });
  expect(await lic(...underSeat, '--', 'missing.cmd')).toMatchObject({ code: 127 });
  await held(0);
});

it('lic run leaves Ctrl-C to the console, and ends a program whose seat is lost', { timeout }, async () => {
  const run = start(...underSeat, '--grace', '1', '--', ...waiting);
  await run.line('pid');
  run.pressCtrlC();
  const [grant] = await held(1);
  expect(await lic('revoke', grant?.id ?? '', '--dir', 'triad')).toMatchObject({ code: 0 });
  expect(await run.ended()).toEqual({ code: 124, output: expect.stringMatching(/revoked.*stopping the program\n$/) });
});

it('the agent serves jobs on a named pipe, once for each user', { timeout }, async () => {
  const agent = start('agent');
  expect(await agent.line('LIC_AGENT')).toContain('set LIC_AGENT=\\\\.\\pipe\\lic-agent-');
  expect(await lic('agent')).toMatchObject({ output: expect.stringContaining('ALREADY_RUNNING') });
  const job = start(...underSeat, '--agent', '--', ...waiting);
  await job.line('pid');
  expect((await lic('agent', 'status')).output).toContain('1 with seats');
  expect(await finish(job)).toEqual({ code: 0, output: expect.stringMatching(/^pid \d+\n$/) });
  await held(0);
  agent.pressCtrlC();
  expect(await agent.ended()).toMatchObject({ code: 0 });

  const denied = await lic('agent', '--', 'lic', ...underSeat, '--count', '999', '--', 'cmd');
  expect(denied).toEqual({ code: 124, output: expect.stringMatching(/^lic: no seat/) });
});

it('the stores wait for a program that has their file open', { timeout }, async () => {
  const program = await bundled(join(import.meta.dirname, 'scanned-stores.ts'), 'stores.mjs');
  expect(await wine.run(nodeExe, program)).toEqual({ code: 0, output: '["first",null,"day 1, day 2"]' });
  expect(await readdir(directory.at('scanned'))).toEqual(['trial']);
});

it("the repository's scripts start the tools in node_modules/.bin", { timeout }, async () => {
  await bundled(inRepository('tooling/workspace/process.mjs'), 'tooling/workspace/process.mjs');
  await mkdir(directory.at('node_modules', '.bin'), { recursive: true });
  await writeFile(directory.at('node_modules', '.bin', 'turbo.cmd'), '@echo fake turbo %*\r\n');
  const script = "import('./tooling/workspace/process.mjs').then(({ attach }) => attach('turbo', ['build']))";
  expect((await wine.run(nodeExe, '-e', script)).output).toMatch(/^fake turbo .*build/);
});

it('a server rereads its configuration and replaces its token on request', { timeout }, async () => {
  const [config, token] = [inTriad('primary', 'config.yaml'), inTriad('primary', 'data', 'admin.token')];
  const [configBefore, tokenBefore] = [await readFile(config), await readFile(token, 'utf8')];
  await rm(token);
  await appendFile(config, 'snapshotEntries: 90\n');
  expect(await lic('serve', '--reread', '-c', windowsPath(config))).toEqual({
    code: 0,
    output: 'The server reloaded its configuration.\nThese changes require a restart: snapshotEntries\n',
  });
  expect(await readFile(token, 'utf8')).not.toBe(tokenBefore);
  await writeFile(config, configBefore);
});

it('a seat survives a killed leader, which returns, and Ctrl-C stops servers cleanly', { timeout }, async () => {
  const run = start(...underSeat, '--verbose', '--', ...waiting);
  await run.line('pid');
  const [grant] = await held(1);
  const { inControl } = await status();
  const { pid, name = '', config = '' } = servers.find(({ rank }) => rank === inControl) ?? {};
  expect(await wine.run('taskkill', '/f', '/pid', String(pid))).toMatchObject({ code: 0 });
  await run.line('resumed with the same seat');
  expect(await held(1)).toMatchObject([{ id: grant?.id }]);

  // After a power cut, a system process may have the id in a dead server's lock file, also in that of an older release.
  const systemPid = /"services\.exe","(\d+)"/.exec((await wine.run('tasklist', '/fo', 'csv')).output)?.[1];
  const log = inTriad(name, 'data', 'log');
  expect(systemPid).toBeDefined();
  const bootId = (await readdir(log)).find((file) => file.includes(`.${pid}.`))?.split('.')[1];
  for (const serial of [0, 1]) await writeFile(join(log, `lock.${bootId}.${systemPid}.0.${serial}`), '');

  // As a service wrapper runs it: without a console, and stopped by Ctrl-C.
  const server = start('serve', '-c', config);
  await until('all servers take part', async () => !(await status()).degraded, { seen: () => server.output });
  expect(await lic('serve', '-c', config)).toEqual({ code: 1, output: expect.stringContaining('STORE_IN_USE') });
  expect(await finish(run)).toMatchObject({ code: 0 });
  expect(await lic('backup', 'triad.backup', '--dir', 'triad')).toMatchObject({ code: 0 });
  expect((await lic('report', 'verify', '--dir', 'triad')).output).toContain('The usage record is valid');
  server.pressCtrlC();
  expect(await server.ended()).toEqual({ code: 0, output: expect.stringContaining('"stopped"') });

  triad.pressCtrlC();
  expect(await triad.ended()).toMatchObject({ code: 0 });
  for (const other of servers.filter(({ rank }) => rank !== inControl))
    expect(await readFile(inTriad(other.name, 'server.log'), 'utf8')).toContain('"stopped"');
});
