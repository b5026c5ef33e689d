import { readdir } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { lic } from '../../../../testing/lic.ts';
import { continued, example, grant } from './summary.test.fixture.ts';

const policy = `policy: 1
groups: { structures: [ana, ben], "=fluids": [ben, cem] }
prices: { currency: EUR, features: { compare: { perMonth: 3100 }, merge: { perYear: 100 } } }`;

const firstColumn = (text: string): string[] =>
  [...(/^Features\n.*\n((?:[a-z].*\n)+)/m.exec(text)?.[1] ?? '').matchAll(/^\S+/gm)].map(([name]) => name);

it('opens with all features, in the order that is asked for', { tags: 'slow' }, async () => {
  expect(firstColumn((await lic('report', example)).stdout)).toEqual(['compare', 'merge']);
  expect(firstColumn((await lic('report', example, '--sort', 'full')).stdout)).toEqual(['merge', 'compare']);
  expect(await lic('report', example, '--feature', 'compair')).toMatchObject({
    stderr: expect.stringContaining('These features were not licensed in the report period: compair.'),
  });
});

it('splits costs by group and project, alike from the records and from the summaries', { tags: 'slow' }, async () => {
  await using directory = await continued({ kind: 'policy', text: policy }, grant('ana', 1), grant('ben', 2));
  const report = (...args: string[]) => lic('report', directory.path, '--from', '2026-12-18', ...args);
  const [read, summed] = [await report('--json'), await report('--json', '--no-verify')];
  const { record, ...figures } = JSON.parse(read.stdout);
  expect([record.holds, JSON.parse(summed.stdout)]).toEqual([true, { ...figures, record: null }]);
  const { stdout } = await report();
  expect(stdout).toMatch(/\nstructures +225\.00 +74\.9% +compare 36\.0 h\n=fluids +75\.27 /);
  expect(stdout).toMatch(/\nbridge +300\.00 .*\n(.*\n)*Total +300\.40 /);
  expect((await report('--csv', 'groupCosts')).stdout).toContain("\r\n'=fluids,compare,used,75,EUR\r\n");
  expect((await report('--mask')).stdout).not.toMatch(/structures|bridge|EUR/);
  expect(await readdir(directory.path)).not.toContain('summaries');
});

it.each(['--verify', '--no-verify'])('advises for the chosen target with %s', async (flag) => {
  expect((await lic('report', example, flag, '--target', '97.5')).stdout).toContain('for a target of 97.5%');
});

it('gives a range if most of the demand is estimated from denials', { tags: 'slow' }, async () => {
  const denial = { kind: 'denied', code: 'NO_SEATS', feature: 'compare', count: 1, user: 'batch' };
  const denials = Array.from({ length: 10 }, (_, at) => ({ ...denial, host: `node${at}` }));
  const monthLater = { kind: 'opened', at: '2027-01-18T12:00:00.000Z' };
  await using directory = await continued(grant('ana', 1), grant('ben', 2), ...denials, monthLater);
  const { features } = JSON.parse((await lic('report', directory.path, '--json')).stdout);
  expect(features[0].advice).toMatchObject({ recommended: 16, range: { low: 7, high: 21 } });
  const { stdout } = await lic('report', directory.path);
  expect(stdout).toMatch(/ 16 \(7 to 21\) +buy 14 /);
  expect(stdout).toContain('\ncompare: Buy about 14 more seats, for a total of 16.\n');
  const reason = 'Demand above 2 seats is estimated from denials and waits';
  expect(stdout).not.toContain(reason);
  expect((await lic('report', directory.path, '--reasons')).stdout).toContain(reason);
});

it('uses the days and times of a zone', { tags: 'slow' }, async () => {
  const day = ['--from', '2026-12-17', '--to', '2026-12-17', '--zone', 'Asia/Tokyo'];
  expect((await lic('report', example, ...day)).stdout).toContain(
    'from 2026-12-17 00:00 to 2026-12-17 18:20 Asia/Tokyo',
  );
  const { pools } = JSON.parse((await lic('report', example, ...day, '--per', 'day', '--json')).stdout);
  expect(pools[0].periods).toMatchObject([{ from: '2026-12-16T15:00:00.000Z' }]);
  const { stdout } = await lic('report', 'curve', 'compare', example, '--zone', 'Asia/Tokyo', '--csv', '--steps', '24');
  expect(stdout).toMatch(/^feature,version,pool,at,peak,.*\r\ncompare,12\.0,,2026-12-16T15:00:00\.000Z,2,/);
});

it.each([
  ['--zone', 'Berlin'],
  ['--csv', 'costs'],
  ['--csv', 'heat'],
  ['-o', 'report.txt'],
  ['--mask', '--user', 'ana'],
  ['--sort', 'size'],
  ['--target', '0.99'],
])('exits with 2 for %s %s', async (...args) => {
  expect(await lic('report', example, ...args)).toMatchObject({ code: 2, stdout: '' });
});

it('refuses --csv with --json, as a JSON error', async () => {
  const { code, stdout } = await lic('report', example, '--csv', 'users', '--json');
  expect([code, JSON.parse(stdout)]).toMatchObject([2, { ok: false, code: 'USAGE' }]);
});

it.each(['curve', 'estimate'])('lic report %s exits with 1 for a feature that is not licensed', async (command) => {
  expect(await lic('report', command, 'compair', example)).toMatchObject({ code: 1, stdout: '' });
});
