import { execFileAsync } from '@lic/support/children';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { it } from 'vitest';
import { delayProxy } from './delay-proxy.ts';
it('x', {timeout: 400000}, async () => {
  await using triad = await TriadUnderTest.start([{ name: 'compare', count: 1000, version:'12.0'}], ['profile=wan'], 'tls');
  using proxy = await delayProxy(Number(new URL(triad.addresses('tls', await triad.healthyLeader())[0]!).port), 60);
  await execFileAsync('bash', ['-c','bash /tmp/pytri.sh >/tmp/pytri.out 2>&1'], { env: { ...process.env, LIC_SERVERS: `127.0.0.1:${proxy.port}`, LIC_VENDOR_KEY: triad.vendorKey } });
});
