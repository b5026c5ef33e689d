import { createClient } from '@lic/client';
import { lic } from '@lic/server/src/testing/printed.ts';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { describeFirstRelease } from './each-release.ts';

describeFirstRelease((released) => {
  it('gives lic status --lmstat whole totals and a thousand holders, with a warning', async () => {
    const features = [{ name: 'build', version: '1', count: 2_000 }];
    await using triad = await TriadUnderTest.start(features, [], 'tcp', {}, released().lic);
    const { vendorKey } = triad;
    await using client = createClient({
      servers: triad.addresses('tcp'),
      transports: [tcp()],
      vendorKey,
      identity: { user: 'ann', host: 'ws-17' },
      controlWaitMs: 60_000,
    });
    await Promise.all(Array.from({ length: 1_001 }, () => client.checkout('build')));
    for (const args of [
      ['--dir', triad.triadPath],
      ['--servers', triad.addresses('tcp').join()],
    ]) {
      const { code, stdout, stderr } = await lic('status', '--lmstat', ...args);
      expect([code, stderr]).toEqual([0, expect.stringContaining('older version')]);
      expect(stdout).toContain('Total of 1001 licenses in use');
      expect(stdout.match(/, start /g)).toHaveLength(1_000);
    }
  });
});
