// The measurements that docs/run/sizing.md names, each with options that make it small. Their figures are not judged.

import { missingForNetworkLab } from '@lic/support/network-lab';
import { outputOf } from '@lic/support/shell';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { repository } from '../installed/artifacts.ts';
import { named } from './page.ts';

const timeout = 600_000;
const sh = (line: string) => outputOf(['bash', '-ec', line], repository);

it('measures a failover at peak load', { timeout }, async () => {
  expect(await sh(`${named('npm run bench -- --only peak-load')} --clients tcp:100`)).toMatch(/100 .*tcp/);
});

it('measures a curve', { timeout }, async () => {
  await using directory = await TemporaryDirectory.make();
  const line = `${named('npm run soak -- --curves')} --only features --record '${directory.at('curves.jsonl')}'`;
  expect(await sh(line)).toContain('"curve":"features","size":10000');
});

it('runs a soak whose servers recover from their faults', { timeout }, async ({ skip }) => {
  const missing = missingForNetworkLab();
  skip(missing !== '', missing);
  await using directory = await TemporaryDirectory.make();
  const line = `${named('npm run soak')} -- --hours 0.01 --clients 30 --seed 1 --record '${directory.at('soak.jsonl')}'`;
  // It is too short to tell what grows, and ends with 1 for that.
  const printed = await sh(`${line} || [ $? = 1 ]`);
  expect(printed).toMatch(/ s {2}recovery\n.* found\. The full record/s);
  expect(printed.match(/^FOUND (?!.*let the soak run longer).*/gm)).toBeNull();
});
