// `lic` with temporary, home and working directories that it can't use.

import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { licCommand, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Command, loneServer, run } from './lone-server.ts';

const canMount = spawnSync('unshare', ['--mount', 'true']).status === 0;
const long = 'long'.repeat(38);
const job = ['run', '--agent', '--feature', 'compare', '--', 'echo', 'seated'];

let site: TemporaryDirectory;
let access: readonly string[];
let server: RunningProcess;

beforeAll(async () => {
  site = await TemporaryDirectory.make();
  for (const name of [long, 'read-only', 'tmp']) await mkdir(site.at(name));
  const lone = await loneServer(site);
  access = lone.access;
  server = await lone.start(['env', `TMPDIR=${site.at('missing')}`, `HOME=${site.at('missing')}`, ...licCommand]);
});
afterAll(async () => {
  await server?.stop('SIGTERM');
  await site?.[Symbol.asyncDispose]();
});

/** `lic` with this directory for all purposes. It has its own /tmp, which contains the test's directory too. */
function licIn(name: string): Command {
  const script = `mount -o bind,ro "$0/read-only" "$0/read-only"
    for kept in "$0" "$1"; do case $kept in /tmp/*) mkdir -p "$0$kept" && mount --rbind "$kept" "$0$kept";; esac; done
    mount --rbind "$0/tmp" /tmp; cd /; shift; exec "$@"`;
  const env = ['TMPDIR', 'XDG_RUNTIME_DIR', 'HOME'].map((variable) => `${variable}=${site.at(name)}`);
  const command = ['env', 'LIC_AGENT=', 'BROWSER=true', ...env, ...licCommand];
  return ['unshare', '--mount', 'sh', '-ec', script, site.path, dirname(dirname(licCommand[1])), ...command];
}

describe.skipIf(!canMount).each([
  ['long', long],
  ['missing', 'missing/directory'],
  ['read-only', 'read-only'],
])('with a %s TMPDIR, XDG_RUNTIME_DIR and HOME (needs Linux and root)', (_, name) => {
  it('runs a build with a private agent, and leaves nothing', async () => {
    const before = await readdir(site.path);
    expect(await run(licIn(name), 'agent', ...access, '--', ...licCommand, ...job)).toEqual({
      code: 0,
      output: 'seated',
    });
    expect(await readdir(site.path)).toEqual(before);
    expect(await readdir(site.at(long))).toEqual([]);
    expect((await readdir(site.at('tmp'))).filter((one) => one.startsWith('lic-agent'))).toEqual([]);
  });

  it('jobs find the agent at its default socket', async () => {
    await using agent = new RunningProcess(...licIn(name), 'agent', ...access);
    expect(await agent.line('LIC_AGENT=')).toContain('=/tmp/lic-0/agent.sock');
    expect(await run(licIn(name), ...job)).toEqual({ code: 0, output: 'seated' });
    await agent.stop('SIGTERM');
  });
});

describe.skipIf(!canMount)('with a missing TMPDIR (needs Linux and root)', () => {
  it('opens the console, and reports', async () => {
    await using local = new RunningProcess(...licIn('absent'), 'console', ...access);
    await local.line('Press Ctrl-C');
    expect(local.lines.join()).not.toContain("can't be opened");
    expect(await run(licIn('absent'), 'report', '--no-verify', ...access)).toMatchObject({ code: 0 });
  });

  it('serves the demo of an office', async () => {
    await using demo = new RunningProcess(...licIn('absent'), 'office', 'serve', '--demo');
    await demo.line('Press Ctrl-C');
    expect(await demo.stop('SIGINT')).toBe(0);
  });
});

it('refuses a socket path above the limit in bytes, and creates nothing', async () => {
  const before = await readdir(site.path);
  const socket = site.at('é'.repeat(45), 'a.sock');
  const limit = /the limit is 10[37] bytes/;
  expect(await run(licCommand, 'agent', ...access, '--socket', socket, '--', 'true')).toEqual({
    code: 125,
    output: expect.stringMatching(limit),
  });
  expect((await run(licCommand, 'agent', 'status', '--socket', socket)).output).toMatch(limit);
  expect(await readdir(site.path)).toEqual(before);
});

it('works in a working directory that was deleted', async () => {
  const lic: Command = ['bash', '-ec', 'mkdir "$0"; cd "$0"; rmdir "$0"; exec "$@"', site.at('gone'), ...licCommand];
  expect(await run(lic, 'keygen', '--out', site.at('keys'))).toMatchObject({ code: 0 });
  await using other = await TemporaryDirectory.make();
  const lone = await loneServer(other);
  await using _server = await lone.start(lic);
  expect(await run(lic, 'serve', '-c', lone.config, '--check')).toMatchObject({ code: 0 });
  expect(await run(lic, 'report', '--no-verify', ...lone.access)).toMatchObject({ code: 0 });
  await writeFile(other.at('policy.yaml'), 'policy: 1');
  expect(await run(lic, 'policy', 'check', other.at('policy.yaml'), ...lone.access)).toMatchObject({ code: 0 });
  expect(await run(lic, 'backup', other.at('backup'), ...lone.access)).toMatchObject({ code: 0 });
  expect(await run(lic, 'agent', ...lone.access, '--', ...licCommand, ...job)).toEqual({ code: 0, output: 'seated' });
});
