// The advice for servers that return after a recovery, and `lic repair --join`.
import { Cluster } from '@lic/simulator';
import { expect, it } from 'vitest';
import { ClusterTerminal } from './cluster-terminal.ts';
import { follow, notChosen } from './follow.ts';

/** A triad whose third server was recovered while the others were down, and a terminal on each machine. */
async function recoveredSite() {
  const cluster = await Cluster.start({ settings: { leaseMs: 2_000 } });
  const terminalOn = (rank: number) => ClusterTerminal.withToken(cluster, cluster.server(rank), cluster.servers);
  const [first, second] = [await terminalOn(1), await terminalOn(2)];
  const third = await ClusterTerminal.withToken(cluster, cluster.server(3));
  await cluster.run(500);
  for (const rank of [1, 2]) cluster.server(rank).kill();
  await cluster.run(3_000);
  expect(await third.lic('recover', '--yes')).toMatchObject({ code: 0 });
  await cluster.run(5_000);
  return {
    first,
    second,
    third,
    stop: (rank: number) => cluster.server(rank).kill(),
    start: (...ranks: readonly number[]) =>
      cluster.during(Promise.all(ranks.map((rank) => cluster.server(rank).start()))).then(() => cluster.run(3_000)),
    async [Symbol.asyncDispose]() {
      for (const terminal of [first, second, third]) await terminal[Symbol.asyncDispose]();
    },
  };
}

it('servers that have missed a recovery are started and rejoin, one at a time', async () => {
  await using site = await recoveredSite();
  const { first, second, third, start } = site;
  expect((await third.lic('status')).stdout).not.toContain('catches up');
  const notRunning = { code: 1, stderr: expect.stringContaining('No server named primary responded') };
  expect(await first.lic('repair', 'primary', '--join', 'secondary-2')).toMatchObject(notRunning);

  await start(1);
  await follow(first, 'LINK_REFUSED', {
    'lic repair primary --join secondary-2': { on: first, asksFirst: true, shows: /log-aside-.*records-aside-/ },
    'lic repair secondary-1 --join': { on: second, before: () => start(2), asksFirst: true },
  });
  await third.untilStatus(/^In sync/);
});

it('a second instance gives way to the recovered one', async () => {
  await using site = await recoveredSite();
  const { first, second, third, start } = site;
  await start(1, 2);
  await third.untilStatus(/^More than one instance/);
  const preview = await first.lic('repair', '1', '--join', '3', '--json');
  expect(preview).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('exist on primary but not on secondary-2'),
  });
  expect(JSON.parse(preview.stdout)).toMatchObject({ code: 'NOT_CONFIRMED', givenUp: { unknown: [] } });
  const withoutItsToken = await second.lic('repair', 'primary', '--join', 'secondary-2', '--yes');
  expect(withoutItsToken).toMatchObject({ code: 1, stderr: expect.stringContaining('UNAUTHORIZED') });
  expect(await first.lic('repair', '--join', 'secondary-2')).toMatchObject({ code: 2 });

  await follow(third, 'OTHER_INSTANCE', {
    'lic repair primary --join secondary-2': { on: first, asksFirst: true },
    'lic repair secondary-1 --join secondary-2': { on: second, asksFirst: true },
    'lic repair secondary-2 --join primary': notChosen,
    'lic recover --other-gone': notChosen,
  });
  await third.untilStatus(/^In sync/);
});

it('the recovered server gives way to the second instance', async () => {
  await using site = await recoveredSite();
  const { first, third, start } = site;
  await start(1, 2);
  await follow(first, 'OTHER_INSTANCE', {
    'lic repair primary --join secondary-2': notChosen,
    'lic repair secondary-1 --join secondary-2': notChosen,
    'lic repair secondary-2 --join primary': { on: third, asksFirst: true, shows: 'its own reclaim timeout' },
    'lic recover --other-gone': notChosen,
  });
  await first.untilStatus(/^In sync/);
});

it('the second instance grants again once an administrator confirms that the recovered server is gone', async () => {
  await using site = await recoveredSite();
  const { first, third, start, stop } = site;
  await start(1, 2);
  await first.untilStatus(/denies new checkouts/);
  const preview = await first.lic('recover', '--other-gone');
  expect(preview).toMatchObject({ code: 2, stderr: expect.stringMatching(/still running.*stopped on secondary-2/s) });
  const early = await first.lic('recover', '--other-gone', '--yes');
  expect(early).toMatchObject({ code: 1, stderr: expect.stringContaining('RECOVER_NOT_POSSIBLE') });
  expect((await third.lic('recover', '--other-gone')).stderr).toContain('would be rejected');
  expect(await first.lic('recover', 'primary', '--other-gone')).toMatchObject({ code: 2 });

  stop(3);
  await first.untilStatus(/Once the other instance is gone/);
  await follow(first, 'OTHER_INSTANCE', {
    'lic recover --other-gone': { asksFirst: true, shows: 'the other instance is gone' },
  });
  await first.untilStatus(/^Degraded: .*term \d+\.$/m);
});
