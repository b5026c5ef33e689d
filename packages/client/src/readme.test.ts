import { readFileSync } from 'node:fs';
import { endReasonSchema } from '@lic/protocol/internal';
import { expect, test } from 'vitest';
import { createClient } from './client.ts';
import { serveTriad } from './testing/served-triad.ts';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

test('the example type-checks and runs', async () => {
  const served = await serveTriad();
  served.triad.setLeader(2);
  const { addresses, vendorKey } = served;
  const runtime = served.world.runtime('ws-17');
  const tls = () => served.network.transport('ws-17');
  const compared: string[] = [];
  const [left, right] = ['left', 'right'];
  const compare = async (a: string, b: string, signal: AbortSignal): Promise<void> => {
    compared.push(a, b, String(signal.aborted), `${served.triad.ledger.summary().grants} held`);
  };

  const run = async (): Promise<void> => {
    const client = createClient({
      servers: addresses,
      transports: [tls()],
      vendorKey,
      identity: { user: 'ann', host: 'ws-17' },
      runtime,
    });
    await client.withLicense('compare', async ({ signal }) => {
      await compare(left, right, signal);
    });
    await client.close();
  };
  await served.run(run());
  expect(compared).toEqual(['left', 'right', 'false', '1 held']);
  expect(served.triad.ledger.summary()).toMatchObject({ grants: 0, sessions: 0 });

  // The README's example, line by line, with other addresses and another key.
  const lines = (text: string): string[] => text.split('\n').map((line) => line.trim());
  const here = lines(readFileSync(new URL(import.meta.url), 'utf8'));
  const example = lines(/```ts\n(.*?)```/s.exec(readme)?.[1] ?? 'no example');
  expect(example.filter((line) => !here.includes(line) && !/^(servers|vendorKey):/.test(line))).toEqual([]);
});

test('lists every end reason', () => {
  for (const reason of endReasonSchema.options) expect(readme).toContain(`\`${reason}\``);
});
