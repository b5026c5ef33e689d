import { hostHere } from '@lic/client/node';
import { isHost } from '@lic/core';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { describeEarlyReleases } from './each-release.ts';

describeEarlyReleases((released) => {
  it('prints a host id that still matches this machine, and no other', async ({ skip }) => {
    await using directory = await TemporaryDirectory.make();
    const { stdout } = await runLic(['identity', '-o', directory.path, '--json'], {}, '', released().lic);
    const { hostId }: { hostId?: string } = JSON.parse(stdout);
    if (hostId === undefined) return skip('this machine has no host id');
    expect(isHost(hostId, (await hostHere()).hostFacts)).toBe(true);
    expect(isHost(hostId, { machineId: '1'.repeat(32) })).toBe(false);
  });
});
