// Two machines come back from VM snapshots that were taken before an upgrade, so they run 0.4.0 again.
import { cp, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { runLic } from '@lic/support/run-lic';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { describeLastWithoutHistories } from './each-release.ts';
import { today } from './releases.ts';

const features = [{ name: 'compare', version: '12.0', count: 6, borrow: { longestSeconds: 7200, countMax: 6 } }];
const good = 'secondary-2';
const restored = ['primary', 'secondary-1'];

describeLastWithoutHistories((released) => {
  it.each(['recover', 'repair'])(
    'shows the notice of a server that does not follow it, which %s ends',
    { timeout: 300_000 },
    async (verb) => {
      const old = [process.execPath, released().lic];
      const upgraded = new Set<string>();
      await using triad = await TriadUnderTest.startServers({
        features,
        settings: { profile: 'lan', snapshotEntries: 10 },
        commandOf: (name) => (upgraded.has(name) ? undefined : old),
      });
      const lic = (args: string[], store = 'borrows', command = today.lic) =>
        runLic(
          [...args, '--dir', triad.triadPath],
          { LIC_BORROWS: join(triad.directory, store), NO_COLOR: '1' },
          '',
          command,
        );
      const killAll = () => Promise.all(serverNames.map((name) => triad.stopServer(name, 'SIGKILL')));
      const snapshotOf = (name: string) => join(triad.directory, `${name}.snapshot`);
      await killAll();
      for (const name of restored) await cp(triad.dataOf(name), snapshotOf(name), { recursive: true });
      for (const name of serverNames) triad.startServer(name);
      await triad.healthyLeader();
      for (let seat = 0; seat < 6; seat++)
        expect(await lic(['borrow', 'compare', '--for', '1h'], `laptop-${seat}`)).toMatchObject({ code: 0 });
      await triad.agreed();
      const { term } = await triad.status();
      await killAll();
      for (const name of restored) {
        await rm(triad.dataOf(name), { recursive: true });
        await rename(snapshotOf(name), triad.dataOf(name));
        triad.startServer(name);
      }
      await triad.until('the restored servers have a leader', ({ quorum }) => quorum);
      // With a higher term, the third server would depose their leader, and could win the election.
      while ((await triad.status()).term < term) await lic(['transfer']);
      upgraded.add(good);
      triad.startServer(good);
      await triad.until(
        'the third server is fenced',
        ({ quorum, servers }) => quorum && servers[2]?.state === 'fenced',
      );
      const stdout = expect.stringMatching(/lic recover secondary-2.*lic repair secondary-2.*\(NOT_FOLLOWING\)/);
      expect(await lic(['status'])).toMatchObject({ code: 1, stdout });
      expect(await lic(['status'], 'borrows', released().lic)).toMatchObject({ stdout });

      if (verb === 'repair') {
        for (const args of [
          ['time', 'accept'],
          ['repair', good],
          ['recover', '--rolled-back', '--yes'],
        ])
          expect(await lic(args)).toMatchObject({ code: 0 });
        await triad.healthyLeader();
        expect(await readdir(triad.dataOf(good))).toContainEqual(expect.stringMatching(/^log-aside-/));
      } else {
        expect(await lic(['recover', good, '--yes'])).toMatchObject({ code: 0 });
        // Servers of this release can't set their logs aside.
        for (const name of restored) await triad.stopServer(name, 'SIGKILL');
        for (const name of restored) {
          await rename(triad.dataOf(name), snapshotOf(name));
          triad.startServer(name);
        }
        await triad.healthyLeader();
      }
      expect((await triad.status()).pools[0]?.inUse).toBe(verb === 'recover' ? 6 : 0);
    },
  );
});
