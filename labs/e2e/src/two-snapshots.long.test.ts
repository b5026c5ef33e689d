// Two machines come back from old VM snapshots, with real servers and `kill -9`.
import { cp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { runLic } from '@lic/support/run-lic';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';

const features = [{ name: 'compare', version: '12.0', count: 2, borrow: { longestSeconds: 7200, countMax: 2 } }];
const good = 'secondary-2';
const restored = ['primary', 'secondary-1'];

it('the third server is continued from if it starts first, and keeps its data if it comes late', async () => {
  // Servers whose logs differ need election timeouts to find their leader.
  await using triad = await TriadUnderTest.startServers({ features, settings: { profile: 'lan' } });
  const lic = (...args: string[]) =>
    runLic([...args, '--dir', triad.triadPath], { LIC_BORROWS: join(triad.directory, 'borrows'), NO_COLOR: '1' });
  const killAll = () => Promise.all(serverNames.map((name) => triad.stopServer(name, 'SIGKILL')));
  const snapshotOf = (name: string) => join(triad.directory, `${name}.snapshot`);
  const rollBack = async () => {
    await killAll();
    for (const name of restored) {
      await rm(triad.dataOf(name), { recursive: true });
      await cp(snapshotOf(name), triad.dataOf(name), { recursive: true });
    }
  };
  const borrowed = async () => {
    await triad.healthyLeader();
    return (await triad.status()).pools[0]?.inUse;
  };
  await killAll();
  for (const name of restored) await cp(triad.dataOf(name), snapshotOf(name), { recursive: true });
  for (const name of serverNames) triad.startServer(name);
  await triad.healthyLeader();
  expect(await lic('borrow', 'compare', '--count', '2', '--for', '1h')).toMatchObject({ code: 0 });
  await triad.agreed();

  await rollBack();
  triad.startServer(good);
  await triad.until('the third server runs', ({ servers }) => servers[2]?.state === 'isolated');
  for (const name of restored) triad.startServer(name);
  expect(await borrowed()).toBe(2);

  await rollBack();
  for (const name of restored) triad.startServer(name);
  await triad.until('the restored servers have a leader', ({ quorum }) => quorum);
  triad.startServer(good);
  await triad.until('the third server is fenced', ({ servers }) => servers[2]?.state === 'fenced');
  const stdout = await until('the restored servers close checkouts', async () => {
    const status = await lic('status');
    return status.stdout.includes('(CHECKOUTS_CLOSED)') && status.stdout;
  });
  expect(stdout).toContain(`To keep the data of ${good}:\n    1. Run \`lic recover ${good}\`.`);
  expect(stdout.match(/\([A-Z_]+\)$/gm)).toEqual(['(TWO_HISTORIES)', '(CHECKOUTS_CLOSED)']);
  expect(await lic('recover', good, '--yes')).toMatchObject({ code: 0 });
  await triad.until('the borrow is back', ({ quorum, pools }) => quorum && pools[0]?.inUse === 2);
  expect(await borrowed()).toBe(2);
  for (const name of restored)
    expect(await readdir(triad.dataOf(name))).toContainEqual(expect.stringMatching(/^log-aside-\d{8}T\d{6}Z$/));

  // The steps of "Copies of the log" in docs/run/failures.md bring the history without the borrow back.
  const [kept = '', ...others] = serverNames;
  const inData = (name: string) => join(triad.dataOf(kept), name);
  await killAll();
  const copy = (await readdir(triad.dataOf(kept))).find((name) => name.startsWith('log-aside-')) ?? '';
  await rename(inData('log'), join(triad.directory, 'replaced-log'));
  await rename(inData(copy), inData('log'));
  triad.startServer(kept);
  await triad.until('the server with the copy runs', ({ servers }) => servers[0]?.state === 'isolated');
  expect(await lic('recover', kept, '--yes')).toMatchObject({ code: 0 });
  for (const name of others) {
    await rm(triad.dataOf(name), { recursive: true });
    triad.startServer(name);
  }
  expect(await borrowed()).toBe(0);
});
