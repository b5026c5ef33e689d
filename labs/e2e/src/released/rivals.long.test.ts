import { join } from 'node:path';
import { runLic } from '@lic/support/run-lic';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { describeEarlyReleases } from './each-release.ts';
import { today } from './releases.ts';

describeEarlyReleases((released) => {
  it("as another instance, is reported by today's server and stops nothing", { timeout: 180_000 }, async () => {
    const features = [{ name: 'compare', version: '12.0', count: 2 }];
    const settings = ['lease=1s', 'allowShortLeases=true'];
    await using triad = await TriadUnderTest.start(features, settings, 'tcp', {}, released().lic);
    const ask = (rank: number, ...args: string[]) =>
      runLic([...args, '--servers', ...triad.addresses('tcp', rank), '--vendor-key', triad.vendorKey]);
    const succeeds = (rank: number, ...args: string[]) =>
      until(args.join(' '), async () => (await ask(rank, ...args)).code === 0 || undefined);
    const tokenOf = (rank: number) => join(triad.dataOf(serverNames[rank - 1]!), 'admin.token');
    const stale = [1, 2];
    await triad.healthyLeader();
    for (const rank of [...stale, 3]) await triad.stopServer(rank, 'SIGKILL');
    triad.lic = today.lic;
    triad.startServer(3);
    await succeeds(3, 'recover', '--yes', '--token-file', tokenOf(3));
    triad.lic = released().lic;
    for (const rank of stale) triad.startServer(rank);

    await succeeds(1, 'status');
    expect((await ask(1, 'status')).stdout).toContain('OTHER_INSTANCE');
    expect(await ask(3, 'status')).toMatchObject({ code: 1, stdout: expect.stringContaining('older than 0.2.0') });
    for (const rank of [1, 3]) await succeeds(rank, 'explain', 'compare', '--token-file', tokenOf(rank));
  });
});
