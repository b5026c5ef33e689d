import { writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../../testing/in-process-triad.ts';

const times = <Item>(length: number, itemAt: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => itemAt(at));

it('prints the reservations and grants that a report leaves out', async () => {
  const features = times(80, (at) => ({ name: `feature-${at}`, version: '1.0', count: 2_000 }));
  await using triad = await InProcessTriad.start(features, {}, { isSingle: true });
  const rules = times(120, (at) => `      - { user: user-${at}, count: 1 }`);
  const path = triad.folder.at('policy.yaml');
  await writeFile(path, ['policy: 1', 'features:', '  "*":', '    reserve:', ...rules].join('\n'));
  expect(await triad.lic('policy', 'apply', path)).toMatchObject({ code: 0 });
  await using client = triad.client('ann');
  await Promise.all(
    times(11, async () => {
      for (let taken = 0; taken < 100; taken++) await client.checkout('feature-0');
    }),
  );
  const cut = await client.status();
  expect(cut).toMatchObject({ grantsCut: true, grantCount: 1_100 });
  expect(cut.pools.at(-1)).toMatchObject({ reserved: 120, reservationsCut: true });

  const report = await triad.status();
  expect(report).toMatchObject({ grantsCut: false, grants: { length: 1_100 } });
  expect(report.pools.map(({ reservations }) => reservations?.length)).toEqual(times(80, () => 120));
  const { stdout, stderr } = await triad.lic('status');
  expect(stdout).toContain('feature-79 1.0: 1 reserved for user user-0, 1 for user user-1, 1 for user user-2, 117 for');
  expect(stdout).toContain('Setting for users:');
  expect([stdout.match(/ ann +desk /g)?.length, stderr]).toEqual([1_100, '']);
  expect((await triad.lic('lmstat', '-f', 'FEATURE-79')).stdout.match(/RESERVATION/g)).toHaveLength(120);
}, 120_000);

it('gives the command and a client the pools that a report leaves out', async () => {
  const longName = (text: string): string => text.padEnd(64, 'x');
  const packages = times(12, (one) => ({
    name: longName(`package-${one}`),
    version: '1',
    count: 1,
    expiresAt: '2099-01-01',
    graceDays: 1,
    package: times(1_000, (at) => ({ name: longName(`feature-${one}-${at}`), version: '1' })),
  }));
  await using triad = await InProcessTriad.start(packages, {}, { isSingle: true });
  expect((await triad.server(1).status()).poolsCut).toBe(true);
  await using client = triad.client('ann');
  for (const report of [await client.status(), await triad.status()])
    expect([report.pools.length, report.poolsCut]).toEqual([12_000, undefined]);
}, 120_000);
