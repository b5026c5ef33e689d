// An instance that began to yield under the previous release, on real servers (guarantee M9 One instance grants).
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StatusReport } from '@lic/protocol';
import { previousRelease } from '@lic/support/releases';
import { runLic } from '@lic/support/run-lic';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { until } from '@lic/support/waiting';
import { expect, it } from 'vitest';
import { outputOf } from './command-output.ts';
import { describePreviousRelease } from './previous-release.ts';
import { today, type Version } from './releases.ts';
import { startAs } from './rolling-upgrade.ts';

const features = [{ name: 'compare', version: '12.0', count: 2 }];
const settings = ['lease=1s', 'allowShortLeases=true', 'failback=sticky'];
const confirmation = 'lic recover --other-gone';

describePreviousRelease((released) => {
  it('yields through an upgrade, a recovery and a restore, and is rolled back after the confirmation', {
    timeout: 600_000,
  }, async () => {
    await using triad = await TriadUnderTest.start(features, settings, 'tcp', {}, released().lic);
    const at = (rank: number): string[] => [
      ...['--servers', ...triad.addresses('tcp', rank), '--vendor-key', triad.vendorKey],
      ...['--token-file', join(triad.dataOf(serverNames[rank - 1]!), 'admin.token')],
    ];
    const succeeds = ({ lic }: Version, rank: number, ...args: string[]) =>
      until(args.join(' '), async () => (await runLic([...args, ...at(rank)], {}, '', lic)).code === 0 || undefined);
    const status = (what: string, holds: (report: StatusReport) => boolean) =>
      until(what, async () => {
        const { stdout } = await runLic(['status', '--json', ...at(1)]);
        const report = JSON.parse(stdout || '{}') as StatusReport;
        return report.quorum && holds(report) ? report : undefined;
      });
    const yields = ({ yieldsTo }: StatusReport): boolean => yieldsTo !== undefined;
    const restart = async (version: Version, ...ranks: number[]): Promise<void> => {
      for (const rank of ranks) await triad.stopServer(rank);
      for (const rank of ranks) await startAs(triad, rank, version, { isHeld: version === today });
    };

    await triad.healthyLeader();
    for (const rank of [1, 2, 3]) await triad.stopServer(rank, 'SIGKILL');
    triad.startServer(3);
    await succeeds(released(), 3, 'recover', '--yes');
    await succeeds(released(), 3, 'explain', 'compare');
    for (const rank of [1, 2]) triad.startServer(rank);
    await status('the old site yields', ({ open }) => !open);
    const backup = join(triad.directory, 'backup.gz');
    await succeeds(released(), 1, 'backup', backup);

    await restart(today, 1, 2);
    await status('the upgraded site yields', yields);
    await triad.stopServer(3);
    // With a standby of the previous release, which has to apply the same entries with the same result.
    const { inControl } = await status('a leader', (report) => report.inControl !== null);
    if (inControl !== 1) await succeeds(today, 1, 'transfer', serverNames[0]);
    await restart(released(), 2);
    await succeeds(today, 1, 'recover', '--rolled-back', '--yes');
    expect(await status('a quorum', () => true)).toMatchObject({ yieldsTo: [] });
    await succeeds(today, 1, 'recover', '--other-gone', '--yes');
    await status('both servers have opened', ({ open, stateHash, servers }) =>
      servers.slice(0, 2).every((server) => open && server.stateHash === stateHash),
    );
    await restart(released(), 1, 2);
    const rolledBack = await status('the previous release is open', ({ open }) => open);
    expect(rolledBack.ledgerVersion).toBe(previousRelease.ledgerVersion);
    await succeeds(released(), 1, 'report', 'verify');

    for (const rank of [1, 2]) await triad.stopServer(rank);
    await rm(join(triad.dataOf(serverNames[0]), 'log'), { recursive: true });
    const restored = await outputOf(today, ['restore', backup, '-c', triad.servers[0]!.config, '--yes']);
    expect(restored.replaceAll(/\s+/g, ' ')).toContain(confirmation);
    await startAs(triad, 1, today);
    const { nextSteps } = await status('the restored server yields', yields);
    expect(nextSteps?.at(-1)).toMatchObject({ command: confirmation });
    await succeeds(today, 1, 'recover', '--other-gone', '--yes');
    await status('the restored server is open', ({ open }) => open);
  });
});
