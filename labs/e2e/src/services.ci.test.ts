// `lic` with the users, volumes and signals that container platforms and service managers give it.

import { cp, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { lic as licInProcess } from '@lic/command/src/testing/lic.ts';
import { parseLicense } from '@lic/core';
import { prepareTriadDirectory } from '@lic/setup/src/triad/triad-directory.ts';
import { spawnSync } from '@lic/support/children';
import { freeBasePort } from '@lic/support/free-ports';
import { lic, RunningProcess } from '@lic/support/lic-process';
import { sh } from '@lic/support/shell';
import { modeOf, TemporaryDirectory } from '@lic/support/temporary-directory';
import { until } from '@lic/support/waiting';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';

const canRun = spawnSync('unshare', ['--mount', 'setpriv', '--reuid', '7411', 'true']).status === 0;

/** The id has no entry in /etc/passwd. */
const namelessId = 1_000_680_000;

const features = [{ name: 'compare', version: '1', count: 5, borrow: { longestSeconds: 7_200, countMax: 2 } }];
const terms = { vendor: 'acme', licensee: 'Test', servers: [{ rank: 1, name: 'only' }], features };

describe.skipIf(!canRun)('as another user (needs Linux and root)', () => {
  let site: TemporaryDirectory;
  let remote: string[];
  const inSite = (script: string) => sh(script, site.path);

  /** Starts `lic` with the group 7411 and an empty environment. `mounts` is a script that only it sees the effect of. */
  function start(args: readonly string[], { uid = 7411, mounts = '', env = [] as string[] } = {}): RunningProcess {
    const user = `setpriv --reuid ${uid} --regid 7411 --clear-groups`;
    const script = `cd '${site.path}'\n${mounts}\nexec ${user} env -i PATH=/usr/bin:/bin TMPDIR="$PWD/tmp" "$@"`;
    const command = [process.execPath, site.at('command/bin/lic.js'), ...args];
    return new RunningProcess('unshare', '--mount', 'sh', '-ec', script, 'sh', ...env, ...command);
  }

  async function run(...given: Parameters<typeof start>) {
    const running = start(...given);
    return { code: await running.ended(), output: running.lines.join('\n') };
  }

  const serve = ['serve', '-c', 'etc/config.json', '--new', '--json'];
  const check = ['serve', '-c', 'etc/config.json', '--check'];
  const listing = () => inSite("find etc volume -printf '%p %m %U %s %T@ %C@\\n'");

  async function serving(options?: Parameters<typeof start>[1]): Promise<RunningProcess> {
    const server = start(serve, options);
    await server.line('"ready":true');
    await until('it has a quorum', async () => (await licInProcess('status', ...remote)).code === 0);
    return server;
  }

  beforeAll(async () => {
    site = await TemporaryDirectory.make();
    // Other users can't enter the directory of the command.
    for (const name of ['bin', 'dist'])
      await cp(join(dirname(lic), '..', name), site.at('command', name), { recursive: true });
    await writeFile(site.at('terms.json'), JSON.stringify(terms));
    const { servers, vendorKey } = await prepareTriadDirectory({
      ...{ directory: site.at('triad'), terms: site.at('terms.json'), basePort: await freeBasePort() },
      ...{ tls: true, overrides: {} },
    });
    const listen = servers[0]?.addresses.slice(0, 1) ?? [];
    remote = ['--servers', ...listen, '--vendor-key', vendorKey];
    const config = { license: 'license.lic', identity: 'identity.key', data: '../volume/data', vendorKey, listen };
    await writeFile(site.at('config.json'), JSON.stringify(config));
    await inSite('chmod -R a+rX command . && mkdir -m 1777 tmp');
    await fresh();
    await (await serving()).stop('SIGTERM');
    await inSite('mv volume/data used');
  });
  afterAll(() => site?.[Symbol.asyncDispose]());

  /** The configuration and the volume belong to root and the group, as with Kubernetes' `fsGroup`. */
  const fresh = () =>
    inSite(`rm -rf etc volume && install -d -m 755 volume && install -d -g 7411 -m 2775 etc volume/data
      install -g 7411 -m 640 config.json triad/only/identity.key etc
      install -m 644 triad/license.json etc/license.lic`);
  beforeEach(fresh);

  const used = 'cp -a --sparse=always ../../used/. .';

  it.each([
    ['a new volume', 'true', 7411],
    ['a volume that was mounted again', `${used} && chmod -R g+rwX .`, 7411],
    ['a volume that another user id has written', `${used} && chmod -R g+rwX .`, namelessId],
    ["another user's leftover of a write", 'touch .admin.token.new', 7411],
    ['a token that it can only read', `${used} && chmod 400 admin.token`, 7411],
  ])('--check passes and changes nothing, and the server starts, with %s', async (_, script, uid) => {
    await inSite(`cd volume/data && ${script}`);
    const before = await listing();
    expect(await run(check, { uid })).toMatchObject({ code: 0 });
    expect(await listing()).toBe(before);
    await using server = await serving({ uid });
    expect((await modeOf(site.at('volume/data/admin.token'))) & (uid === 7411 ? 0o077 : 0o007)).toBe(0);
    expect(await server.stop('SIGTERM')).toBe(0);
  });

  const readOnly = (path: string) => `mount --bind -o ro ${path} ${path}`;

  it.each([
    ["can't write .*/data\\. Check", 'chmod 2755 .'],
    ["can't write .*/data\\. Check", 'chmod 2765 .'],
    ["can't write .*/volume\\. Check", 'rmdir ../data'],
    ['data is a broken symbolic link', 'cd .. && rmdir data && ln -s gone data'],
    ['log is not a directory', 'install -o 7411 /dev/null log'],
    ['admin.token is a directory', 'install -d -o 7411 admin.token'],
    ["can't read .*/tls.pem", `${used} && chown 0 tls.pem`],
    [
      'admin.token contains a secret but is accessible to all users',
      `${used} && chown 0 admin.token && chmod 666 admin.token`,
    ],
    ["can't write .*\\.seg", `${used} && chown 0 log/*.seg`],
    ["can't read .*/owner.rec", `${used} && chown 0 log/owner.rec`],
    ["can't write .*\\.jsonl", `${used} && chown 0 usage/*.jsonl`],
    ['The file system is read-only', 'chown 7411 .', readOnly('volume')],
    ['has 1 MiB free', 'true', 'mount -t tmpfs -o size=1m,uid=7411 none volume/data'],
  ])('--check predicts an error of the start: %s (%s)', { tags: 'long' }, async (text, script, mounts = '') => {
    await inSite(`cd volume/data && ${script}`);
    const before = await listing();
    const output = expect.stringMatching(new RegExp(`^error +data .*${text}`, 'm'));
    expect(await run(check, { mounts })).toEqual({ code: 2, output });
    expect(await listing()).toBe(before);
    await using server = start(serve, { mounts });
    const failure = /EACCES|EEXIST|EISDIR|ENOTDIR|EROFS|ENOSPC|accessible to all users/;
    await expect.poll(() => server.lines.join('\n'), { timeout: 60_000 }).toMatch(failure);
  });

  async function followOwnerAdvice(path: string): Promise<void> {
    await inSite(`cd volume/data && ${used} && touch ${path} && chown 0 ${path} && chmod go= ${path}`);
    await using server = start(serve);
    const { advice } = JSON.parse(await server.line("It belongs to root, but this user's id is 7411"));
    expect(server.lines.join('\n')).not.toContain('Repair the disk');
    await server.stop('SIGTERM');
    await inSite(advice.split('sudo ')[1]);
    await using _repaired = await serving();
  }

  it("a start names the owner of root's file in the log, and its advice works", () => followOwnerAdvice('log/*1.seg'));

  it.each(['.', 'log', 'log/owner.rec', 'admin.token', 'tls.pem', 'usage', 'usage/*.jsonl', 'disk.probe'])(
    "a start names the owner of root's %s, and its advice works",
    { tags: 'long' },
    followOwnerAdvice,
  );

  it('a user id without a name or a home can run an agent, explain and borrow', async () => {
    await using _server = await serving();
    const options = { uid: namelessId };
    await using agent = start(['agent', ...remote], options);
    await agent.line(`/lic-${namelessId}/agent.sock`);
    const job = ['run', '--agent', '--feature', 'compare', '--', 'echo', 'seated'];
    expect(await run(job, options)).toEqual({ code: 0, output: 'seated' });
    const explained = await run(['explain', 'compare', ...remote], {
      ...options,
      env: [`LIC_ADMIN_TOKEN=${await token()}`],
    });
    expect(explained).toEqual({ code: 0, output: expect.stringContaining('unknown') });
    const borrow = ['borrow', 'compare', '--for', '1h', ...remote];
    expect(await run(borrow, options)).toEqual({ code: 2, output: expect.stringMatching(/no home.*LIC_BORROWS/) });
    const kept = { ...options, env: ['LIC_BORROWS=volume/data/borrows'] };
    expect(await run(borrow, kept)).toEqual({ code: 0, output: expect.stringContaining('Borrowed') });
    expect(await run(['return', 'compare', ...remote], kept)).toMatchObject({ code: 0 });
  });

  const token = async () => (await readFile(site.at('volume/data/admin.token'), 'utf8')).trim();

  it.each(['etc', 'etc/license.lic'])(
    'advises updating the source of the read-only mount %s',
    { tags: 'long' },
    async (path) => {
      await inSite('chown 7411 etc/license.lic');
      await using _server = await serving({ mounts: readOnly(path) });
      const { servers } = parseLicense(await readFile(site.at('etc/license.lic'), 'utf8'));
      await writeFile(site.at('next.json'), JSON.stringify({ ...terms, servers, licensee: 'Renamed' }));
      const next = site.at('next.lic');
      expect(
        await licInProcess('sign', site.at('next.json'), '-k', site.at('triad/vendor/vendor.key'), '-o', next),
      ).toMatchObject({ code: 0 });
      const admin = [...remote, '--token-file', site.at('volume/data/admin.token')];
      expect(await licInProcess('reload', next, '--yes', ...admin)).toMatchObject({ code: 0 });
      const status = async () => (await licInProcess('status', ...admin)).stdout;
      await expect.poll(status, { timeout: 60_000 }).toMatch(/read-only mount.*source/s);
      expect(await inSite('ls -A -I .gitignore etc')).toBe('config.json\nidentity.key\nlicense.lic\n');
      await inSite('cat next.lic >etc/license.lic');
      await expect.poll(status, { timeout: 60_000, interval: 500 }).not.toContain('does not match the active license');
    },
  );

  it.each([
    ['before the command is loaded', 'fs', 'existsSync', '"ready":true'],
    ['after the configuration was read, and rereads it', 'fs.promises', 'mkdir', 'were reloaded'],
  ])('a server survives SIGHUP %s', async (_, owner, method, line) => {
    const script = `const fs = require('node:fs'), real = ${owner}.${method};
      ${owner}.${method} = (...args) => {
        ${owner}.${method} = real;
        process.kill(process.pid, 'SIGHUP');
        return real(...args);
      };`;
    await writeFile(site.at('hang-up.cjs'), script, { mode: 0o644 });
    await using server = await serving({ env: [`NODE_OPTIONS=--require=${site.at('hang-up.cjs')}`] });
    await server.line(line);
    expect(await server.stop('SIGTERM')).toBe(0);
  });
});
