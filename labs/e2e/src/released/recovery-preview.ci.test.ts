import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { expect, it } from 'vitest';
import { describeLastWithoutRecoveryPreview } from './each-release.ts';
import { features } from './seats.ts';

describeLastWithoutRecoveryPreview((released) => {
  it("today's lic recover changes nothing without --yes, and recovers with it", async () => {
    await using triad = await TriadUnderTest.startServers({
      features,
      commandOf: () => [process.execPath, released().lic],
      settings: { profile: 'lan' },
    });
    const recover = (...flags: readonly string[]) => runLic(['recover', ...flags, '--dir', triad.triadPath]);
    await Promise.all([1, 2].map((rank) => triad.stopServer(rank, 'SIGKILL')));
    await triad.until('the survivor is isolated', ({ servers }) => servers[2]?.state === 'isolated');
    const warning = 'Warning: primary and secondary-1 must be stopped';

    const preview = await recover();
    expect(preview.code).toBe(2);
    expect(preview.stderr).toContain('License on secondary-2:\n  lic-test, issued ');
    expect(preview.stderr).toContain(
      "The time until checkouts resume can't be estimated, because secondary-2 runs an older version.",
    );
    expect(preview.stderr).toContain(warning);

    // After a first recovery, this one would be refused.
    expect(await recover('--yes')).toMatchObject({ code: 0, stderr: expect.stringContaining(warning) });
    await triad.until('the survivor has a quorum', ({ quorum }) => quorum);
  });
});
