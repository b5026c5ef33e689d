import fs from 'node:fs';
import { copyFile, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { basename } from 'node:path';
import { gzipSync } from 'node:zlib';
import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it, vi } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import { licenseOf, msAt, Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';
import { SummaryFile } from './summary-file.ts';

const days = 14;
const nowMs = msAt(24 * days);
const features = [
  { name: 'cad', count: 3 },
  { name: 'spare', count: 5 },
  { name: 'credits', count: 9, tokens: [{ name: 'mesh', version: '1', tokens: 2 }] },
];
const policy = 'policy: 1\ngroups: { civil: [ann, bob] }\nfeatures: { cad: { exclude: [{ user: eve }] } }';

/** Two weeks across the end of a month and of summer time, with grants, waits and shares that span files. */
function site(): Story {
  const story = new Story().license(0, ...features).add(0, 'policy', { text: policy });
  story.hold([1, 2], 'gone', 'cad').hold([3, 100], 'long', 'cad', { project: 'bridge' });
  for (let day = 0; day < days - 1; day++) {
    const hour = 24 * day;
    const place = `q${day}`;
    story
      .hold([hour + 9.1, hour + 12.3], 'ann', 'cad', { share: `s${day}`, host: `desk${day % 3}` })
      .hold([hour + 10, hour + 27], 'bob', 'cad', { share: `s${day}` })
      .add(hour + 23.5, 'queued', { place, feature: 'mesh', count: 1, user: 'cy', host: 'desk' })
      .hold([hour + 24.2 + day / 100, hour + 30], 'cy', 'mesh', {
        place,
        takes: { feature: 'credits', version: '1', count: 2 },
      })
      .deny(hour + 23.6, 'dan', 'cad')
      .deny(hour + 15, 'eve', 'cad', { code: 'EXCLUDED' });
  }
  return story
    .add(50, 'incident', { code: 'CLOCK', text: 'A clock jumped.' })
    .add(60, 'act', { by: 'ann', verb: 'open', about: '' });
}

async function recorded(story = site()) {
  const pathOf = await temporaryDirectory();
  const files = await story.write(pathOf);
  const reader = directoryReader(pathOf());
  const summary = (query: Partial<SummaryQuery> = {}) => reader.summary({ nowMs, detail: 'all', ...query });
  const whole = await summary();
  const summaryOf = (at: number) => pathOf('summaries', basename(files[at]!, '.jsonl'));
  return { pathOf, files, reader, summary, whole, summaryOf };
}

async function filesReadBy(query: () => Promise<unknown>): Promise<string[]> {
  const opened = vi.spyOn(fs, 'createReadStream');
  syncBuiltinESMExports();
  try {
    await query();
    return opened.mock.calls.map(([path]) => String(path));
  } finally {
    opened.mockRestore();
    syncBuiltinESMExports();
  }
}

const totalMs = (rows: readonly { seatMs: number }[]) => rows.reduce((sum, { seatMs }) => sum + seatMs, 0);

describe('summaries of finished files', () => {
  it('give the figures of a pass over all records, in any zone and period', { tags: 'slow' }, async () => {
    const { summary } = await recorded();
    const queries: Partial<SummaryQuery>[] = [
      {},
      { from: '2026-10-22', to: '2026-10-31', zone: 'Europe/Berlin', feature: 'cad', fewer: 2 },
      { from: '2026-10-21', to: '2026-10-27', zone: 'Asia/Kathmandu', feature: 'mesh' },
      { from: '2026-10-24', to: '2026-10-24', group: 'civil' },
      { from: timeAt(57.2), to: timeAt(95.55), zone: 'Australia/Lord_Howe', per: 'month' },
      { from: '2026-11-01' },
      { to: '2026-10-01' },
    ];
    for (const query of queries) {
      const report = new CapacityReport({ nowMs, detail: 'all', ...query });
      for (const record of site().records) report.take(record);
      const { features: rows, ...expected } = report.end();
      const found = await summary(query);
      expect(found).toMatchObject(expected);
      expect(found.features.map(({ advice: _advice, ...use }) => use)).toEqual(expect.arrayContaining(rows));
    }
  });

  it('leave only the files to read in which a period begins and ends', { tags: 'slow' }, async () => {
    const { summary, files, reader, pathOf } = await recorded();
    const week = { from: '2026-10-22', to: '2026-10-28', zone: 'Asia/Kathmandu' };
    expect(await filesReadBy(() => summary(week))).toEqual([files[1], files[8]]);
    expect(await filesReadBy(summary)).toEqual([files.at(-1)]);
    expect(await filesReadBy(() => reader.acts({ countMax: 9 }))).toEqual([files.at(-1)]);
    expect(await reader.acts({ countMax: 9 })).toMatchObject([{ by: 'ann', at: timeAt(60) }]);
    expect(await readdir(pathOf('summaries'))).toContain('2026-10');
  });

  it('are made again if they are deleted or damaged, and kept in memory if they cannot be written', {
    tags: 'slow',
  }, async () => {
    const { summary, whole, pathOf, summaryOf } = await recorded();
    for (const [at, path] of [summaryOf(3), summaryOf(4), pathOf('summaries', '2026-10')].entries()) {
      const bytes = await readFile(path);
      await writeFile(path, at === 0 ? bytes.fill(7, 20, 22) : bytes.subarray(0, 800));
    }
    expect(await summary()).toEqual(whole);
    await rm(pathOf('summaries'), { recursive: true });
    await writeFile(pathOf('summaries'), 'not a directory');
    expect(await summary()).toEqual(whole);
  });

  it('stay valid if a file is compressed, and follow a file that is changed', { tags: 'slow' }, async () => {
    const { summary, whole, files, summaryOf } = await recorded();
    await writeFile(`${files[2]}.gz`, gzipSync(await readFile(files[2]!)));
    expect(await summary()).toEqual(whole);
    await rm(files[2]!);
    expect(await filesReadBy(summary)).toEqual([`${files[2]}.gz`, files.at(-1)]);
    const untouched = await stat(summaryOf(6));
    await writeFile(files[0]!, (await readFile(files[0]!, 'utf8')).replaceAll('"long"', '"lena"'));
    const { users } = await summary({ from: '2026-10-22', to: '2026-10-22' });
    expect(users).toContainEqual(expect.objectContaining({ user: 'lena', seatMs: 24 * hourMs }));
    await summary();
    expect((await stat(summaryOf(6))).ino).toBe(untouched.ino);
  });

  it('notice a broken chain within a file, between files and in the newest file, but not a deleted beginning', {
    tags: 'slow',
  }, async () => {
    const { summary, files } = await recorded();
    const isBroken = async () => (await summary({ check: 'chain', to: '2026-10-22' })).isChainBroken;
    await rm(files[0]!);
    expect(await isBroken()).toBe(false);
    const changed = (text: string) => text.replace('"desk', '"home');
    for (const [file, edit] of [
      [files[5]!, changed],
      [files[5]!, () => ''],
      [files.at(-1)!, changed],
    ] as const) {
      const text = await readFile(file, 'utf8');
      await writeFile(file, edit(text));
      expect(await isBroken()).toBe(true);
      await writeFile(file, text);
    }
    expect(await isBroken()).toBe(false);
  });

  it('count a quarantined file as missing, and hold no grant forever whose end was in it', {
    tags: 'slow',
  }, async () => {
    const { summary, whole, files, pathOf } = await recorded();
    const aside = pathOf(`aside-0123456789ab-${basename(files[4]!)}`);
    await rename(files[4]!, aside);
    const { users, pools, missing } = await summary();
    expect(missing).toBe((await readFile(aside, 'utf8')).split('\n').length - 1);
    expect(users.find(({ user }) => user === 'long')?.seatMs).toBeLessThan(97 * hourMs);
    expect(totalMs(users)).toBe(totalMs(pools));
    await copyFile(aside, files[4]!);
    expect(await summary()).toEqual(whole);
  });

  it('forget the names of deleted files, and keep what was active after them', { tags: 'slow' }, async () => {
    const { summary, files, pathOf, reader } = await recorded();
    const before = await summary({ from: '2026-10-22' });
    await rm(files[0]!);
    await reader.prepare({});
    expect(await readdir(pathOf('summaries'))).not.toContain(basename(files[0]!, '.jsonl'));
    expect(JSON.stringify(await summary())).not.toContain('gone');
    expect(await summary({ from: '2026-10-22' })).toEqual(before);
  });

  it('are made again after an upgrade from 0.4.0, but keep what was active before the oldest file', {
    tags: 'slow',
  }, async () => {
    const { summary, files, summaryOf } = await recorded();
    await rm(files[0]!);
    const { users, groups, pools } = await summary();
    const stored = SummaryFile.open(summaryOf(1))!;
    const opening = JSON.parse(String(stored.bytes('opening')), (key, value) =>
      ['holdTimes', 'unmet', 'endMs'].includes(key) ? undefined : value,
    );
    const facts = { ...stored.header, format: 7 };
    await SummaryFile.make(summaryOf(1), { facts, sections: { opening }, mayWrite: true });
    expect(SummaryFile.open(summaryOf(1))).toBeUndefined();
    expect(await summary()).toMatchObject({ users, groups, pools });
  });

  it('take the license and the policy from the server, and grants from their ends, if the beginning is lost', {
    tags: 'slow',
  }, async () => {
    const { summary, files, pathOf } = await recorded();
    await rm(files[0]!);
    await rm(pathOf('summaries'), { recursive: true });
    const names = ({ features: rows }: Awaited<ReturnType<typeof summary>>) => rows.map(({ feature }) => feature);
    expect(names(await summary())).not.toContain('spare');
    const inForce = { licenses: [licenseOf(...features)], policy, owners: [] };
    const known = await summary({ inForce, from: '2026-10-22' });
    expect(names(known)).toContain('spare');
    expect(known.groups.map(({ group }) => group)).toContain('civil');
    expect(known.users.find(({ user }) => user === 'long')?.seatMs).toBe(52 * hourMs);
    const early = await summary({ inForce, from: '2026-10-22', to: '2026-10-22' });
    expect(early.users.find(({ user }) => user === '')?.seatMs).toBe(24 * hourMs);
    expect(totalMs(early.users)).toBe(totalMs(early.pools));
    expect(await filesReadBy(() => summary({ inForce }))).toEqual([files.at(-1)]);
  });
});

it('draws curves with the licensed count and the queue, in minutes or from summaries', { tags: 'slow' }, async () => {
  const { reader } = await recorded();
  const night = await reader.curve({ feature: 'mesh', from: timeAt(23.25), to: timeAt(24.5), steps: 15, nowMs });
  expect(night).toMatchObject({ stepMs: 300_000, curves: [{ feature: 'mesh', pool: 'credits' }, { kind: 'tokens' }] });
  expect(night.curves.map(({ queued }) => queued.join(''))).toEqual(Array(2).fill('000111111111000'));
  expect(night.curves.map(({ peak }) => peak.join(''))).toEqual(['000000000001111', '000000000002222']);
  expect(night.curves[0]).toMatchObject({ licensed: Array(15).fill(4) });
  const all = await reader.curve({ feature: 'cad', steps: 15, nowMs });
  expect(all).toMatchObject({ from: timeAt(0), stepMs: 24 * hourMs });
  expect(all.curves[0]?.denied).toEqual([...Array(days - 1).fill(1), 0, 0]);
  expect(all.curves[0]?.mean[6]).toBe(0.75);
  expect(await reader.curve({ feature: 'cad', from: '2030-01-01', nowMs })).toMatchObject({ curves: [{ peak: [] }] });
});

it("lists a user's grants, waits and denials, with the count and the rule of the time", async () => {
  const { reader } = await recorded();
  const history = (user: string, query = {}) => reader.userHistory({ user, nowMs, ...query });
  const rule = { line: 3, text: 'cad: exclude user eve' };
  expect(await history('eve', { from: '2026-10-27', to: '2026-10-27' })).toMatchObject({
    rows: [{ kind: 'denial', at: timeAt(7 * 24 + 15), code: 'EXCLUDED', rule }],
  });
  expect(await history('dan', { offset: days - 2 })).toMatchObject({
    rows: [{ at: timeAt(23.6), reason: 'Not enough seats were available: 2 of 3 seats were in use.' }],
    total: days - 1,
  });
  expect((await history('cy', { limit: 2 })).rows).toMatchObject([
    { kind: 'grant' },
    { kind: 'wait', outcome: 'granted' },
  ]);
  expect((await history('cy', { kind: 'wait', feature: 'mesh' })).total).toBe(days - 1);
  const [held] = (await history('long', { from: '2026-10-22', to: '2026-10-22' })).rows;
  expect([held?.at, held?.until, held?.project]).toEqual([timeAt(3), undefined, 'bridge']);
});
