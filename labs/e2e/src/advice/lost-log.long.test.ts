// The advice for a log whose files are gone, with real `lic serve` processes.
import { cp, mkdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lic } from '@lic/command/src/testing/lic.ts';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { follow, notChosen, type Terminal } from './follow.ts';

const compare = { name: 'compare', version: '1.0', count: 2, borrow: { longestSeconds: 7200, countMax: 1 } };
const names = ['primary', 'secondary-1', 'secondary-2'];
let triad: TriadUnderTest;

/** `lic restore` finds the servers by the configuration, so it has no `--dir`. */
const terminal: Terminal = {
  lic: (...args) => lic(...args, ...(args[0] === 'restore' ? [] : ['--dir', triad.triadPath])),
  until,
};
const logOf = (name: string): string => join(triad.dataOf(name), 'log');
const remove = (path: string): Promise<void> => rm(path, { recursive: true, force: true });
const values = () => ({ FILE: join(triad.directory, 'backup.gz'), CONFIG: triad.servers[0]?.config ?? '' });

async function replaceByCopy(path: string): Promise<void> {
  await rename(path, `${path}.old`);
  await cp(`${path}.old`, path, { recursive: true });
}

async function expectBorrowInSync(): Promise<void> {
  await triad.healthyLeader();
  expect((await triad.status()).grants).toMatchObject([{ state: 'borrowed' }]);
}

beforeEach(async () => {
  triad = await TriadUnderTest.startServers({ features: [compare] });
  const file = join(triad.directory, 'borrow');
  expect(await terminal.lic('borrow', 'compare', '--for', '1h', '--file', file)).toMatchObject({ code: 0 });
});
afterEach(() => triad[Symbol.asyncDispose]());

it('one server gets its log back, or is resynced', async () => {
  const data = triad.dataOf('primary');
  await rename(data, `${data}.moved`);
  await cp(`${data}.moved`, data, { recursive: true });
  await triad.until('the triad is degraded', ({ degraded }) => degraded);
  await follow(terminal, 'LOG_FILES_LOST', {
    'lic backup FILE': { values: values(), after: () => remove(data).then(() => rename(`${data}.moved`, data)) },
    'lic restore': notChosen,
  });
  expect(triad.logOf('primary').filter((line) => line.includes('LOG_FILES_LOST'))).toHaveLength(1);
  await expectBorrowInSync();

  await replaceByCopy(data);
  const restartEmpty = async (): Promise<void> => {
    await triad.stopServer(1);
    await remove(logOf('primary'));
    triad.startServer(1);
  };
  await follow(terminal, 'LOG_FILES_LOST', {
    'lic backup FILE': { values: values(), after: restartEmpty },
    'lic restore': notChosen,
  });
  await expectBorrowInSync();
});

/** The admin token goes with the directory. A server writes another one when it rereads its configuration. */
async function removeDataDirectory(name: string): Promise<void> {
  await remove(triad.dataOf(name));
  await mkdir(triad.dataOf(name));
  const config = triad.servers.find((server) => server.name === name)?.config ?? '';
  expect(await lic('serve', '--reread', '-c', config)).toMatchObject({ code: 0 });
}

it.each([
  ['data directories are replaced by copies', (name: string) => replaceByCopy(triad.dataOf(name))],
  ['data directories are removed', removeDataDirectory],
])('a borrow survives if all three %s', async (_how, lose) => {
  for (const name of names) await lose(name);
  const stopAll = async (): Promise<void> => {
    await Promise.all(names.map((name) => triad.stopServer(name)));
    await Promise.all(names.map(logOf).map(remove));
  };
  const startAll = async (): Promise<void> => {
    for (const name of names) triad.startServer(name);
    await expectBorrowInSync();
  };
  await follow(terminal, 'LOG_FILES_LOST', {
    'lic backup FILE': { values: values(), shows: '1 borrowed' },
    'lic restore FILE -c CONFIG': { values: values(), before: stopAll, asksFirst: true, after: startAll },
  });
});

it('servers without their logs outlast their open segments, and still give a backup', async () => {
  for (const name of names) await replaceByCopy(triad.dataOf(name));
  const policy = join(triad.directory, 'policy.yaml');
  // Together, these policies exceed two segments of 16 MiB.
  for (let count = 0; count < 90; count++) {
    await writeFile(policy, `# ${count} ${'x'.repeat(390_000)}\npolicy: 1\n`);
    expect(await terminal.lic('policy', 'apply', policy)).toMatchObject({ code: 0 });
  }
  expect(await terminal.lic('backup', values().FILE)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('1 borrowed'),
  });
});
