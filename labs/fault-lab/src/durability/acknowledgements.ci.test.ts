import { readFile } from 'node:fs/promises';
import { createClient } from '@lic/client';
import { licCommand } from '@lic/support/lic-process';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { serverNames, TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { describe, expect, it } from 'vitest';
import { licWith } from '../servers/planted-server.ts';
import { type Proof, proveDurability } from './proof.ts';
import { missingForSystemCalls, readSystemCalls, tracingTo } from './system-calls.ts';

const missing = missingForSystemCalls();
const grants = 30;

/** Checks seats out and in while the system calls of all three servers are traced. */
async function traceServers(directory: TemporaryDirectory, lic: readonly string[] = licCommand): Promise<Proof> {
  const traceOf = (name: string): string => directory.at(`${name}.strace`);
  {
    await using triad = await TriadUnderTest.startServers({
      features: [{ name: 'compare', version: '12.0', count: 5 }],
      commandOf: (name) => [...tracingTo(traceOf(name)), ...lic],
    });
    await using client = createClient({
      servers: triad.addresses('tcp'),
      transports: [tcp()],
      vendorKey: triad.vendorKey,
      identity: { user: 'ann', host: 'desk' },
    });
    for (let at = 0; at < grants; at++) await client.withLicense('compare', () => {});
  }
  const calls = serverNames.map(
    async (name) => [name, readSystemCalls(await readFile(traceOf(name), 'utf8'))] as const,
  );
  return proveDurability(new Map(await Promise.all(calls)));
}

describe.skipIf(missing !== '')(`acknowledgements${missing === '' ? '' : ` (${missing})`}`, () => {
  it('each one is sent after the fdatasync that covers it', async () => {
    await using directory = await TemporaryDirectory.make();
    const { counts, early } = await traceServers(directory);
    expect(early).toEqual([]);
    expect(counts.grant).toBe(grants);
    expect(counts.entries).toBeGreaterThan(grants);
  }, 400_000);

  if (process.env.LIC_LONG === '1')
    it('early ones are detected if a planted bug skips that sync', { timeout: 400_000 }, async () => {
      await using directory = await TemporaryDirectory.make();
      const { early } = await traceServers(directory, await licWith('write-without-sync', directory.path));
      expect(early.length).toBeGreaterThan(grants);
    });
});
