import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createClient } from '@lic/client';
import { runLic } from '@lic/support/run-lic';
import { TriadUnderTest } from '@lic/support/triad-under-test';
import { tcp } from '@lic/transport-tcp';
import { expect, it } from 'vitest';

const users = (count: number): string[] => Array.from({ length: count }, (_, at) => `u${at.toString(36)}`);
const exclusions = (count: number): string[] => users(count).map((user) => `    - { user: ${user} }`);

const valid = [
  ['policy: 1', 'features:', '  cad:', '    exclude:', ...exclusions(15_500)].join('\n'),
  `policy: 1\nignoreCase: true\ngroups: { all: [${users(74_000).join()}] }`,
];
const invalid = [`{${users(70_000).join()}}`, 'a: 1\n'.repeat(79_000), '['.repeat(100_000), `[${','.repeat(399_000)}]`];

it('keeps its leader while it applies or refuses the largest policies beside checkouts', async () => {
  await using triad = await TriadUnderTest.startServers({
    features: [{ name: 'cad', version: '1.0', count: 5 }],
    settings: { profile: 'lan', failback: 'sticky' },
  });
  const { term } = await triad.status();
  await using client = createClient({
    servers: triad.addresses('tcp'),
    vendorKey: triad.vendorKey,
    transports: [tcp()],
    identity: { user: 'ann', host: 'ws-17' },
  });
  const path = join(triad.directory, 'policy.yaml');
  const apply = async (text: string) => {
    await writeFile(path, text);
    let isRunning = true;
    const outcome = runLic(['policy', 'apply', path, '--dir', triad.triadPath]).finally(() => (isRunning = false));
    while (isRunning) await (await client.checkout('cad')).checkin();
    return outcome;
  };

  for (const text of valid) expect(await apply(text)).toMatchObject({ code: 0, stderr: '' });
  for (const text of invalid) expect((await apply(text)).stderr).toContain('The policy is invalid.');
  expect((await triad.agreed()).term).toBe(term);
}, 180_000);
