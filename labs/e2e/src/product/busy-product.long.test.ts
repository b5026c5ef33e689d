import { createClient } from '@lic/client';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

const callers = 20;
const rounds = 4;

/** Blocks the thread as a computation does, but leaves the CPU to the servers. */
const block = (ms: number): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

it('refuses none of 20 callers whose operations block for 1 s, also through a kill', { timeout: 300_000 }, async () => {
  const features = [{ name: 'compare', version: '1.0', count: 2 * callers }];
  const settings = { profile: 'lan', failback: 'sticky' };
  await using triad = await TriadUnderTest.startServers({ features, scheme: 'tls', settings });
  const leader = await triad.healthyLeader();
  await using client = createClient({
    servers: triad.addresses('tls'),
    transports: [tls()],
    vendorKey: triad.vendorKey,
    identity: { user: 'service', host: 'web1' },
  });
  const held: boolean[] = [];
  const caller = async (): Promise<void> => {
    for (let round = 0; round < rounds; round++)
      await client.withLicense('compare', (grant) => {
        block(1_000);
        held.push(grant.holds);
        if (held.length === (callers * rounds) / 2) triad.killServer(leader);
      });
  };
  await Promise.all(Array.from({ length: callers }, caller));
  expect(held).toEqual(Array(callers * rounds).fill(true));
});
