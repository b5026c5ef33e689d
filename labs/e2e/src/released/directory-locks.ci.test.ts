// Real processes that want one data directory: in other containers, after a crash, and of the previous release.
import { readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { spawnSync } from '@lic/support/children';
import { LicProcess, licCommand, RunningProcess } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { type Command, loneServer, run } from '../restricted/lone-server.ts';
import { describePreviousRelease } from './previous-release.ts';

const timeout = 120_000;
/** Like a container, it sees neither the other processes nor their ports. */
const container = ['unshare', '--pid', '--net', '--mount-proc', '--kill-child'] as const;
const hasContainers = spawnSync(container[0], [...container.slice(1), 'true']).status === 0;
const refused = { code: 1, output: expect.stringContaining('STORE_IN_USE') };

const dataOf = (config: string): string => join(dirname(config), 'data');

/** The names in a data directory, each with its inode. A running server changes only the contents of its files. */
function filesIn(data: string): string[] {
  const locks = readdirSync(join(data, 'log')).filter((name) => name.startsWith('lock.'));
  return [...readdirSync(data), ...locks.map((name) => `log/${name}`)].map(
    (name) => `${name} ${statSync(join(data, name)).ino}`,
  );
}

it.skipIf(!hasContainers)('a server in another container touches nothing (needs unshare)', { timeout }, async () => {
  await using site = await TemporaryDirectory.make();
  const { config, start } = await loneServer(site);
  await using server = await start();
  rmSync(join(dataOf(config), 'admin.token'));
  const before = filesIn(dataOf(config));
  const second = await run([...container, ...licCommand], 'serve', '-c', config);
  expect(second).toEqual(refused);
  expect(second.output).toContain(`in use by process ${server.pid} on `);
  expect(filesIn(dataOf(config))).toEqual(before);
});

it('one of two simultaneous starts after a crash gets the directory', { timeout }, async () => {
  await using site = await TemporaryDirectory.make();
  const { config, start } = await loneServer(site);
  await (await start()).stop('SIGKILL');
  await using first = new LicProcess('serve', '-c', config, '--json');
  await using second = new LicProcess('serve', '-c', config, '--json');
  const loser = await Promise.race([first, second].map((one) => one.line('STORE_IN_USE').then(() => one)));
  await (loser === first ? second : first).line('"ready":true');
  expect(await loser.ended()).toBe(1);
});

describePreviousRelease((released) => {
  const old = (): Command => [process.execPath, released().lic];

  it('keeps this release out while it runs, but not after a crash', { timeout }, async () => {
    await using site = await TemporaryDirectory.make();
    const { config } = await loneServer(site);
    await using server = new RunningProcess(...old(), 'serve', '-c', config, '--json');
    await server.line('"ready":true');
    expect(await run(licCommand, 'serve', '-c', config)).toEqual(refused);
    if (hasContainers) expect(await run([...container, ...licCommand], 'serve', '-c', config)).toEqual(refused);
    await server.stop('SIGKILL');
    await using next = new LicProcess('serve', '-c', config, '--json');
    await next.line('"ready":true');
  });

  it('is kept out while this release runs, but not after a crash', { timeout }, async () => {
    await using site = await TemporaryDirectory.make();
    const { config } = await loneServer(site, { holdUpgrade: true });
    await using server = new LicProcess('serve', '-c', config, '--json');
    await server.line('"ready":true');
    expect(await run(old(), 'serve', '-c', config)).toEqual(refused);
    await server.stop('SIGKILL');
    await using next = new RunningProcess(...old(), 'serve', '-c', config, '--json');
    await next.line('"ready":true');
  });
});
