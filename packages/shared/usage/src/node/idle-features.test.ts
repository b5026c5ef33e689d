import { readdir, rm, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import type { Usage } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import { curveStepsMax } from '../figures/curves.ts';
import { periodRowsMax } from '../figures/usage-figures.ts';
import { CapacityReport } from '../queries/capacity-report.ts';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';
import { SummaryFile } from './summary-file.ts';

const days = 16;
const query = { nowMs: msAt(24 * days), detail: 'all', isWhole: true } as const;
const idle = (length: number) => Array.from({ length }, (_, at) => ({ name: `f${at}`, count: 2 }));

/** Another feature is used each day. Meanwhile an idle one expires, a seat gets an owner, and a group a member. */
function site(): Story {
  const named = { name: 'cad', count: 2, named: { changesMax: 1, per: 'year' } } as const;
  const story = new Story()
    .license(0, ...idle(200), named, { name: 'brief', count: 1, expiresAt: timeAt(100) })
    .add(0, 'policy', { text: 'policy: 1\ngroups: { civil: { directory: civil }, site: { directory: site } }' })
    .add(0, 'members', { group: 'site', text: '+bob' })
    .add(60, 'members', { group: 'civil', text: '+ann' })
    .add(80, 'seatNamed', { feature: 'cad', version: '1', user: 'ann' });
  for (let day = 0; day < days; day++)
    story.hold([24 * day + 20, 24 * day + 22 + (day % 2) * 5], day % 3 === 0 ? 'bob' : 'ann', `f${day}`);
  return story.deny(47, 'cy', 'f1');
}

function singlePass(story: Story, range: { readonly from?: string } = {}): Usage {
  const report = new CapacityReport({ ...query, ...range });
  for (const record of story.records) report.take(record);
  return report.end();
}

const comparable = ({ features, ...rest }: Usage) => ({
  ...rest,
  features: Object.fromEntries(features.map(({ advice: _advice, ...use }) => [use.feature, use])),
});

it('stores nothing about idle features in the summary of a day, and still reports them', { tags: 'slow' }, async () => {
  const pathOf = await temporaryDirectory();
  const files = await site().write(pathOf);
  const reader = directoryReader(pathOf());
  const summaryOf = (at: number) => pathOf('summaries', basename(files[at]!, '.jsonl'));
  const whole = comparable(singlePass(site()));
  expect(whole.groups.map(({ group }) => group)).toEqual(expect.arrayContaining(['civil', 'site']));
  expect(comparable(await reader.summary(query))).toEqual(whole);
  const stored = SummaryFile.open(summaryOf(6));
  const text = ['pools', 'rows', 'closing'].map((section) => String(stored?.bytes(section))).join();
  expect([text.includes('"f6"'), text.includes('f199')]).toEqual([true, false]);
  const later = await stat(summaryOf(6));

  // A tracker that begins in the middle makes the same summary as one that has read all earlier files.
  await rm(summaryOf(5));
  expect(comparable(await reader.summary(query))).toEqual(whole);
  expect((await stat(summaryOf(6))).ino).toBe(later.ino);
});

it('keeps the state before the oldest file while retention deletes one after another', { tags: 'slow' }, async () => {
  const pathOf = await temporaryDirectory();
  const files = await site().write(pathOf);
  const reader = directoryReader(pathOf());
  await reader.prepare({});
  for (const gone of [files.slice(0, 2), files.slice(2, 5), files.slice(5, 6)]) {
    for (const file of gone) await rm(file);
    await reader.prepare({});
  }
  expect(await readdir(pathOf('summaries'))).not.toContain(basename(files[5]!, '.jsonl'));
  const range = { from: timeAt(24 * 7) };
  expect(comparable(await reader.summary({ ...query, ...range }))).toEqual(comparable(singlePass(site(), range)));
  const { from, features } = await reader.summary(query);
  expect(features.find(({ feature }) => feature === 'f199')?.counts).toEqual([{ from, licensed: 2 }]);
});

it('leaves out idle periods on request, and if there are too many', { tags: 'slow' }, () => {
  const features = idle(500);
  const story = new Story().license(0, ...features).hold([1, 50], 'ann', 'f7');
  for (const asked of [{ detail: 'used' as const }, { nowMs: msAt((24 * periodRowsMax) / features.length) }]) {
    const report = new CapacityReport({ ...query, ...asked });
    for (const record of story.records) report.take(record);
    const usage = report.end();
    expect(usage.omitsIdlePeriods).toBe(true);
    expect(usage.features.flatMap(({ periods = [] }) => periods.map(({ seatMs }) => seatMs / 3_600_000))).toEqual([
      23, 24, 2,
    ]);
  }
});

it('draws longer steps for a feature with very many versions', { tags: 'slow' }, async () => {
  const pathOf = await temporaryDirectory();
  const versions = Array.from({ length: 50 }, (_, at) => ({ name: 'cad', version: String(at + 1), count: 1 }));
  await new Story().license(0, ...versions).write(pathOf);
  const { curves } = await directoryReader(pathOf()).curve({ feature: 'cad', steps: 2_000, nowMs: query.nowMs });
  expect(curves).toHaveLength(versions.length);
  expect(curves.flatMap(({ peak }) => peak).length).toBeLessThanOrEqual(curveStepsMax);
});
