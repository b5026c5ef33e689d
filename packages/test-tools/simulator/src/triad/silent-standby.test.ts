import { timingProfiles } from '@lic/core/internal';
import { expect, it } from 'vitest';
import { Cluster } from '../cluster/cluster.ts';

const { wan } = timingProfiles;

it('lets no report wait an election timeout for a standby that is known to be lost', { tags: 'slow' }, async () => {
  const cluster = await Cluster.start({ timing: wan });
  const leader = await cluster.leader();
  cluster.servers.find((server) => server !== leader)?.kill({ seenAs: 'silence' });
  await cluster.run(3 * wan.electionTimeoutMaxMs);
  const beganMs = cluster.world.nowMs;
  const report = await cluster.status(leader);
  expect(report.noticeDetails.map(({ code }) => code)).toContain('SERVER_LOST');
  expect(cluster.world.nowMs - beganMs).toBeLessThan(wan.electionTimeoutMaxMs);
});
