import type { Advice } from '@lic/protocol/api';
import { adminRequestSchema, queryLimits } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { featureRow, summaryWith } from '../testing/feature-rows.ts';
import { TablePages } from './table-pages.ts';
import type { TableQuery } from './usage-reader.ts';

function advised(
  feature: string,
  version: string,
  licensed: number,
  [action, decision]: [Advice['action'], Advice['decision']],
) {
  const advice: Advice = { action, decision, recommended: 4, change: 0, reason: 'SPARE', text: '', rank: 0 };
  return featureRow({ feature, version, licensed, advice, heat: { mean: [[1]], peak: [[1]] } });
}

const share = { feature: 'cad', users: 1, grants: 1, seatMs: 0 };
const usage = summaryWith({
  features: [
    advised('cad', '11.0', 5, ['reduce', 'reduce']),
    advised('cad', '12.0', 5, ['buy', 'renew']),
    advised('cam', '1', 0, ['buy', 'renew']),
    advised('mesh', '12.0', 0, ['buy', 'buy']),
  ],
  projects: ['', '=a=b', 'atlas'].map((project) => ({ ...share, project })),
});

const page = (query: Omit<TableQuery, 'nowMs'>) => new TablePages(async () => usage).page({ ...query, nowMs: 0 });

it.each<[Omit<TableQuery, 'nowMs'>, string[]]>([
  [{ table: 'features', q: ' 12 CAD' }, ['cad,12.0']],
  [{ table: 'features', advised: 'renew' }, ['cad,12.0', 'cam,1']],
  [{ table: 'features', advised: 'buy' }, ['cad,12.0', 'mesh,12.0']],
  [{ table: 'features', q: 'cad', advised: 'reduce' }, ['cad,11.0']],
  [{ table: 'heat', feature: 'cad', where: ['feature=cad', 'version=12.0', 'pool='] }, ['cad,12.0']],
  [{ table: 'projects', where: ['project='] }, ['cad,']],
  [{ table: 'projects', where: ['project==a=b'] }, ["cad,'=a=b"]],
  [{ table: 'projects', where: ['project=other'] }, []],
])('selects the rows for %j', async (query, expected) => {
  const { csv, rows } = await page(query);
  const lines = csv.replaceAll('"', '').split('\r\n').slice(1, -1);
  expect(lines.map((line) => line.split(',', 2).join())).toEqual(expected);
  expect(rows).toBe(expected.length);
});

it('refuses a filter that does not apply to the table', async () => {
  await expect(page({ table: 'users', where: ['version=1'] })).rejects.toThrow('has no column "version"');
  await expect(page({ table: 'users', q: 'cad' })).rejects.toThrow('Only the table "features"');
});

it('limits the number of conditions, and their form', () => {
  const isValid = (where: string[]) =>
    adminRequestSchema.safeParse({ verb: 'usageTable', table: 'users', where }).success;
  const conditions = (length: number) => Array.from({ length }, () => 'user=ann');
  const { conditionsMax } = queryLimits;
  expect([conditions(conditionsMax), conditions(conditionsMax + 1), ['ann']].map(isValid)).toEqual([
    true,
    false,
    false,
  ]);
});
