import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

it('a license that was once superseded is a critical notice on all servers, for as long as it is active', {
  tags: 'guarantee',
}, async () => {
  const cluster = await Cluster.start({ raft: { snapshotEntries: 3, keepEntries: 0 } });
  const ask = async (request: Parameters<Awaited<ReturnType<Cluster['link']>>['admin']>[1]) => {
    const leader = await cluster.leader();
    return (await cluster.link(leader)).admin(leader.adminToken, request);
  };
  const noticed = async () => {
    await cluster.run(1_000);
    const reports = await cluster.during(Promise.all(cluster.servers.map(({ server }) => server.status())));
    return reports.map(({ noticeDetails = [] }) =>
      noticeDetails.filter(({ code }) => code === 'LICENSE_SUPERSEDED').map(({ severity }) => severity),
    );
  };
  const old = await cluster.signLicense({ id: 'license-1' });
  const successor = await cluster.signLicense({ id: 'license-2', supersedes: ['license-1'] });
  expect(await ask({ verb: 'reload', license: successor })).not.toHaveProperty('result.superseded');

  const warned = {
    message: expect.stringContaining('license license-2 has superseded license license-1'),
    result: { superseded: ['license-1'] },
  };
  expect(await ask({ verb: 'reload', license: old, dryRun: true })).toMatchObject(warned);
  expect(await noticed()).toEqual([[], [], []]);
  expect(await ask({ verb: 'reload', license: old })).toMatchObject(warned);
  for (const verb of ['drain', 'undrain'] as const) await ask({ verb, server: '3' });
  for (const server of cluster.servers) server.kill();
  await cluster.startAll();
  expect(await noticed()).toEqual([['critical'], ['critical'], ['critical']]);

  await ask({ verb: 'reload', license: successor });
  expect(await noticed()).toEqual([[], [], []]);
  expect(await ask({ verb: 'usage' })).toMatchObject({
    result: {
      lines: expect.arrayContaining([expect.stringContaining('"kind":"incident","code":"LICENSE_SUPERSEDED"')]),
    },
  });
});
