import { readdir, readFile, writeFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { InProcessTriad } from '../../../testing/in-process-triad.ts';
import { lic } from '../../../testing/lic.ts';

it('a standby signs a statement, but no server does so for edited files or without a quorum', {
  tags: 'slow',
}, async () => {
  await using triad = await InProcessTriad.start([{ name: 'compare', version: '12.0', count: 2, overdraft: 1 }]);
  await using client = triad.client('ana');
  await client.checkout('compare', { count: 3 });
  const { inControl, licenseTime, servers } = await triad.status();
  const month = licenseTime?.slice(0, 7) ?? '';
  const out = triad.folder.at('statement.json');
  const standby = servers.find(({ state }) => state !== 'in-control')?.rank ?? 0;
  const server = ['--servers', triad.addresses[standby - 1] ?? '', '--vendor-key', triad.vendorKey];
  const token = ['--token-file', triad.at(standby, 'data', 'admin.token')];
  const askStandby = () => lic('statement', '--month', month, '-o', out, ...server, ...token);

  const written = await askStandby();
  expect(written).toMatchObject({ code: 1, stderr: expect.stringContaining('MONTH_NOT_OVER') });
  expect(written.stdout).toMatch(/^compare +12\.0 +3 +[\d.]+ +1 /m);
  expect(await readFile(out, 'utf8')).not.toMatch(/"ana"|"desk"/);
  expect((await lic('statement', '--month', month, '-o', out, ...server)).stderr).toContain('UNAUTHORIZED');

  const file = triad.at(
    standby,
    'data',
    'usage',
    (await readdir(triad.at(standby, 'data', 'usage'))).findLast((name) => name.endsWith('.jsonl')) ?? '',
  );
  await writeFile(file, (await readFile(file, 'utf8')).replace('"inUse":3', '"inUse":1'));
  expect((await askStandby()).stderr).toMatch(/STATEMENT_UNAVAILABLE|RECORDS_DAMAGED/);
  const fromAny = await triad.lic('statement', '--month', month, '-o', out, '--json');
  expect(JSON.parse(fromAny.stdout).statement).toMatchObject({ incomplete: ['MONTH_NOT_OVER'], seats: [{ peak: 3 }] });

  await client.close();
  // If the leader stopped first, the standby could take over, and would step down only after an election timeout.
  for (const rank of triad.ranks) if (rank !== standby && rank !== inControl) await triad.stop(rank);
  await triad.stop(inControl!);
  expect((await askStandby()).stderr).toContain('NO_QUORUM');
});

it.each([[[]], [['--month', '2026-13']], [['--month', '../x']]])('lic statement %j needs a month', async (args) => {
  expect(await lic('statement', ...args)).toMatchObject({ code: 2, stderr: expect.stringContaining('2026-11') });
});
