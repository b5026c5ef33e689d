import { appendFile } from 'node:fs/promises';
import { parseUsageLine } from '@lic/core/internal';
import type { Usage } from '@lic/protocol/api';
import { dayMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import { advise } from '../renewal/advise.ts';
import { days, startMs } from '../testing/independent-count/random-terms.ts';
import { SimulatedSite } from '../testing/independent-count/simulated-site.ts';
import { msAt, Story } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';

/** A single pass counts all features, whichever it reports. */
function singlePass(records: readonly UnchainedRecord[], query: SummaryQuery): Usage {
  const report = new CapacityReport({ ...query, isWhole: true });
  for (const record of records) report.take(record);
  const figures = report.end();
  return advise(figures, report.pricedPast);
}

async function simulated(seed: number) {
  const pathOf = await temporaryDirectory();
  const site = new SimulatedSite(seededRandom(seed));
  site.runUntil(startMs + days * dayMs);
  const files = new Map<string, string>();
  let name = '';
  for (const { line, file = name } of site.lines) {
    name = file;
    files.set(name, `${files.get(name) ?? ''}${line}\n`);
  }
  for (const [file, text] of files) await appendFile(pathOf(file), text);
  const records = site.lines.flatMap(({ line }) => parseUsageLine(line) ?? []);
  return { reader: directoryReader(pathOf()), records, nowMs: site.nowMs };
}

const seeds = process.env['LIC_LONG'] === '1' ? Array.from({ length: 16 }, (_, index) => index + 1) : [8];

it.each(seeds)('counts one feature as if it had counted all, with seed %i', { tags: 'slow' }, async (seed) => {
  const { reader, records, nowMs } = await simulated(seed);
  const { features } = await reader.summary({ nowMs });
  expect(features.some(({ pool }) => pool !== undefined)).toBe(true);
  for (const feature of new Set(features.map((use) => use.feature))) {
    const query = { nowMs, feature, from: new Date(startMs + 1.5 * dayMs).toISOString() };
    expect(await reader.summary(query)).toEqual(singlePass(records, query));
  }
});

it('counts the suite that served a feature under an earlier license', async () => {
  const suite = { name: 'office', count: 1, suite: ['write', 'draw'].map((name) => ({ name, version: '1' })) };
  const takes = { feature: 'office', version: '1', count: 1 };
  const story = new Story()
    .license(0, suite)
    .hold([1, 3], 'ann', 'draw', { takes })
    .deny(2, 'bob', 'write')
    .license(30, { name: 'write', count: 1 })
    .hold([50, 51], 'bob', 'write');
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  const query = { nowMs: msAt(60), feature: 'write' };
  const usage = await directoryReader(pathOf()).summary(query);
  expect(usage.features.find(({ feature }) => feature === 'office')).toMatchObject({ peak: 1, users: 1 });
  expect(usage).toEqual(singlePass(story.records, query));
});

it.each([undefined, 'solve'])(
  'gives chosen lists and all totals, for feature %s',
  { tags: 'slow' },
  async (feature) => {
    const { reader, nowMs } = await simulated(8);
    const price = { amount: 100, per: 'year', line: 1 } as const;
    const prices = { currency: 'EUR', features: ['cad', 'credits'].map((name) => ({ feature: name, ...price })) };
    const { costs, ...whole } = await reader.summary({ nowMs, feature, prices });
    expect(costs?.cents).toBeGreaterThan(0);
    expect(await reader.summary({ nowMs, feature, prices, lists: ['features', 'costs.groups'] })).toEqual({
      ...whole,
      ...{ pools: [], users: [], groups: [], projects: [], denials: [], units: [], longHolds: [] },
      costs: { ...costs, features: [], projects: [], unpriced: [] },
    });
  },
);

it('keeps a group whose name has a line break', async () => {
  const story = new Story()
    .license(0, { name: 'cad', count: 1 })
    .add(0, 'policy', { text: 'policy: 1\ngroups: { "civil\\nworks": [ann] }' })
    .hold([1, 2], 'ann', 'cad')
    .hold([30, 31], 'ann', 'cad');
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  const { groups } = await directoryReader(pathOf()).summary({ nowMs: msAt(40), feature: 'cad' });
  expect(groups).toMatchObject([{ group: 'civil\nworks', grants: 2 }]);
});

const cad = { name: 'cad', count: 1 };
const view = { name: 'view', count: 1 };

it.each([
  ['a license that drops it', new Story().license(0, cad, view).hold([1, 2], 'ann', 'cad').license(3, view)],
  [
    'a wait for it that another feature ends',
    new Story()
      .license(0, cad, view)
      .add(1, 'queued', { place: 'q1', feature: 'cad', count: 1, user: 'bob', host: 'desk' })
      .hold([2, 3], 'bob', 'view', { place: 'q1' }),
  ],
])('counts one feature with %s', async (_, story) => {
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  const query = { nowMs: msAt(10), feature: 'cad' };
  expect(await directoryReader(pathOf()).summary(query)).toEqual(singlePass(story.records, query));
});
