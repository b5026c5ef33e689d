import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { checkUsage } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import type { Usage } from '@lic/protocol/api';
import { hourMs } from '@lic/runtime/internal/durations';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { directoryReader } from '../node/directory-reader.ts';
import { linesOfPaths } from '../node/record-files.ts';
import { CapacityReport } from '../queries/capacity-report.ts';
import type { SummaryQuery } from '../queries/usage-reader.ts';
import { createMask } from '../records/mask.ts';
import { ClockStory } from '../testing/clock-story.ts';
import { msAt, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { HeldBack, heldBackMax, SecondPassNeeded } from './held-back.ts';

/** 1 November and 1 December. */
const [november, december] = [12 * 24, 42 * 24];
const years = 800 * 24;
const begin = (count = 10) => new ClockStory().license(0, { name: 'cad', count, overdraft: 10 });
const borrow = (until: number) => ({ kinds: ['borrowed', 'borrowEnded'], grant: 'b1', until: timeAt(until) }) as const;
const units = (count: number, left: number) => ({
  feature: 'ocr',
  version: '1',
  count,
  user: 'ana',
  host: 'desk',
  left,
});

function inOnePass(story: ClockStory, query: SummaryQuery): Usage {
  const report = new CapacityReport(query);
  for (const record of story.records) report.take(record);
  return report.end();
}

/** Writes the record. Each summary is read from the files twice, and must equal that of a single pass. */
async function recordOf(story: ClockStory, now: number, known?: string) {
  const directory = known ?? (await temporaryDirectory())();
  for (const name of await readdir(directory)) if (name.endsWith('.jsonl')) await rm(join(directory, name));
  const paths = await story.write((name) => join(directory, name));
  const last = parseUsageLine((await readFile(paths.at(-1)!, 'utf8')).trimEnd().split('\n').at(-1)!)!;
  const reader = directoryReader(directory);
  const nowMs = msAt(now);
  return {
    directory,
    paths,
    reader,
    statement: (month: string) => reader.statement({ month, nowMs, newest: { record: last.n, hash: last.hash } }),
    async summary(from?: number, to?: number, more: Partial<SummaryQuery> = {}) {
      const span = { from: from === undefined ? from : timeAt(from), to: to === undefined ? to : timeAt(to) };
      const query = { ...span, nowMs, detail: 'all', isWhole: true, ...more } as const;
      const usage = inOnePass(story, query);
      const { pools, users, waits, longHolds, incidents } = usage;
      for (const _ of ['made', 'stored'])
        expect(await reader.summary(query)).toMatchObject({ pools, users, waits, longHolds, incidents });
      return usage;
    },
  };
}

const seatHours = ({ pools }: Usage): number => (pools[0]?.seatMs ?? 0) / hourMs;
const byUser = ({ users }: Usage) =>
  Object.fromEntries(users.map(({ user, seatMs, longestMs }) => [user, [seatMs / hourMs, longestMs / hourMs]]));
const byDay = ({ pools }: Usage) =>
  Object.fromEntries(
    pools[0]!.periods!.filter(({ seatMs }) => seatMs > 0).map((day) => [day.period, day.seatMs / hourMs]),
  );

describe('an outage', () => {
  it('is no use, unlike the quiet hours before it', async () => {
    const story = begin(8).hold([10, 79], 'ana', 'cad', { count: 10, seats: 8 }).clock(18).outage([18, 78]);
    const record = await recordOf(story, december);
    const usage = await record.summary();
    expect(usage.pools).toMatchObject([{ seatMs: 90 * hourMs, fullMs: 9 * hourMs }]);
    expect(usage.features[0]?.busyMs).toBe(9 * hourMs);
    expect(byDay(usage)).toEqual({ '2026-10-20': 80, '2026-10-23': 10 });
    expect(byUser(usage)).toEqual({ ana: [90, 9] });
    expect(byUser(await record.summary(12))).toEqual({ ana: [70, 7] });
    expect(byUser(await record.summary(30))).toEqual({ ana: [10, 1] });
    expect(byUser(await record.summary(0, 30))).toEqual({ ana: [80, 8] });
    expect((await record.summary(30, 50)).pools).toMatchObject([{ peak: 0, seatMs: 0 }]);
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 90, overdraftHours: 18 }]);
  });

  it('counts for borrowed seats until they expire, also across the end of a month', async () => {
    const story = begin()
      .hold([november - 10, november + 41], 'ana', 'cad', { count: 3 })
      .outage([november - 5, november + 40])
      .hold([november - 8, november + 40], 'ben', 'cad', borrow(november + 20));
    const record = await recordOf(story, december + 1);
    expect(byUser(await record.summary())).toEqual({ ana: [18, 6], ben: [28, 28] });
    expect(seatHours(await record.summary(0, november))).toBe(15 + 8);
    expect(byUser(await record.summary(november))).toEqual({ ana: [3, 1], ben: [20, 20] });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 15 + 8 }]);
    expect((await record.statement('2026-11')).seats).toMatchObject([{ seatHours: 3 + 20 }]);
  });

  it('is no part of a wait, and makes no hold long', async () => {
    const story = begin(1)
      .hold([1, 64], 'ana', 'cad', { seats: 1 })
      .add(2, 'queued', { place: 'q1', feature: 'cad', count: 1, user: 'ben', host: 'desk', until: timeAt(99) })
      .outage([3, 63])
      .deny(63.5, 'cem', 'cad')
      .hold([64, 65], 'ben', 'cad', { place: 'q1', seats: 1 });
    const usage = await (await recordOf(story, 70)).summary(0, 70, { fewer: 1 });
    expect(usage.waits).toMatchObject([{ user: 'ben', waitedMs: 2 * hourMs }]);
    expect(usage.longHolds).toEqual([]);
    expect(usage.pools[0]?.fewer).toMatchObject({ waitedMs: 4 * hourMs, longestMs: 3 * hourMs });
  });

  it('is left out of a grant whose first record was deleted', async () => {
    const story = begin().hold([1, 80], 'ana', 'cad').clock(25).outage([26, 76]);
    const { paths, reader } = await recordOf(story, 90);
    await rm(paths[0]!);
    expect(byUser(await reader.summary({ from: timeAt(25), nowMs: msAt(90) }))).toEqual({ ana: [5, 5] });
  });

  it('is assumed at the open end, once the leader is overdue', async () => {
    const story = begin().hold([1], 'ana', 'cad').hold([1], 'ben', 'cad', borrow(30)).clock(2);
    expect(byUser(await (await recordOf(story, 2.125)).summary()).ana).toEqual([1.125, 1.125]);
    const record = await recordOf(story, 60);
    expect(byUser(await record.summary())).toEqual({ ana: [1, 1], ben: [29, 29] });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 30 }]);
  });
});

it('a step of running servers counts for nobody, and the time in which license time is stalled counts', async () => {
  const story = begin(1)
    .hold([1, 12], 'ana', 'cad', { seats: 1 })
    .hold([1, 12], 'ben', 'cad', { ...borrow(99), seats: 1 })
    .clock(2, { step: 'agreed', aheadHours: 9 })
    .clock(5, { aheadHours: 6 })
    .hold([5, 8], 'cem', 'cad', { seats: 1 });
  // The check-in of `cem` follows its record of the clock.
  const stalled = story.clock(7.999_999, { aheadHours: 3 }).clock(11, { aheadHours: 0 });
  const record = await recordOf(stalled, december);
  const usage = await record.summary(0, 24, { feature: 'cad' });
  expect(byUser(usage)).toEqual({ ana: [11, 11], ben: [11, 11], cem: [3, 3] });
  expect(Math.max(...usage.features[0]!.heat!.mean.flat())).toBeLessThanOrEqual(3);
  expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 25, overdraftHours: 14 }]);
});

describe('after a reset', () => {
  const before = () =>
    begin()
      .hold([10, 12], 'ana', 'cad')
      .clock(november - 30, { step: 'accepted', aheadHours: years })
      .hold([november - 2, november + 3], 'ben', 'cad')
      .add(november + 4, 'act', { by: 'admin', verb: 'open', about: '' })
      .clock(november + 30);
  const after = () =>
    before()
      .reset(november + 50)
      .hold([november + 60, november + 61], 'cem', 'cad', { count: 10 });
  const days = { '2026-10-20': 2, '2026-10-31': 2, '2026-11-01': 3, '2026-11-03': 10 };

  it('all use is at its real time, also if the wrong year was summed up before', async () => {
    const wrong = await recordOf(before(), november + 30 + years);
    expect(Object.keys(byDay(await wrong.summary())).at(-1)).toMatch(/^2029/);
    const record = await recordOf(after(), november + 70, wrong.directory);
    expect(byDay(await record.summary())).toEqual(days);
    expect((await record.summary()).to).toBe(timeAt(november + 70));
    expect(seatHours(await record.summary(november, december))).toBe(13);
    expect(await record.reader.acts({ countMax: 9 })).toMatchObject([{ at: timeAt(november + 4) }]);
    const history = await record.reader.userHistory({ user: 'ben', nowMs: msAt(november + 70) });
    expect(history.rows).toMatchObject([{ at: timeAt(november - 2), until: timeAt(november + 3) }]);
    expect((await record.summary(0, november, { fewer: 10 })).pools[0]?.fewer?.waitedMs).toBe(4 * hourMs);
  });

  it('the statements fit, and each up to the next month has the incident', async () => {
    const { statement } = await recordOf(after(), december + 70 * 24);
    const all = await Promise.all(['2026-10', '2026-11', '2026-12', '2027-01'].map(statement));
    expect(all.map(({ seats }) => seats[0]?.seatHours)).toEqual([4, 13, undefined, undefined]);
    expect(all.map(({ incidents }) => incidents.length)).toEqual([1, 1, 1, 0]);
    expect(all.slice(1).map((one) => one.after)).toEqual(all.slice(0, -1).map((one) => one.head));
    expect(all.flatMap(({ incomplete }) => incomplete)).toEqual([]);
  });

  it('compressed, masked and partly deleted records have the same times', async () => {
    const { paths, reader } = await recordOf(after(), november + 70);
    const query = { nowMs: msAt(november + 70), detail: 'all' } as const;
    const masked = new CapacityReport(query);
    for (const record of after().records.map(createMask('secret'))) masked.take(record);
    expect(byDay(masked.end())).toEqual(days);
    for (const path of paths.slice(2)) await writeFile(`${path}.gz`, gzipSync(await readFile(path)));
    for (const path of paths) await rm(path);
    expect(byDay(await reader.summary(query))).toEqual({ ...days, '2026-10-20': undefined });
  });

  it('files that a shell lists by name are read in the order of their records', async () => {
    const { paths } = await recordOf(after(), november + 70);
    expect(await checkUsage(linesOfPaths(paths.toSorted()), { allowUnsigned: true })).toMatchObject({ broken: null });
  });

  it('a forged reset after the newest record moves nothing in a statement', async () => {
    const { statement, directory } = await recordOf(begin().hold([november + 1, november + 2], 'ana', 'cad'), december);
    const forged = { n: 4, at: timeAt(5), kind: 'timeReset', from: timeAt(november + 3), step: 1, hash: '' };
    await writeFile(join(directory, '2026-10-20-000000000004.jsonl'), `${JSON.stringify(forged)}\n`);
    expect((await statement('2026-11')).seats).toMatchObject([{ seatHours: 1 }]);
  });

  it('outages before and during the wrong time stay, and only they count for a borrow', async () => {
    const story = begin()
      .hold([1, 100], 'ana', 'cad')
      .hold([1, 100], 'ben', 'cad', borrow(500))
      .outage([2, 50], years)
      .outage([60, 80])
      .reset(90, 2);
    const usage = await (await recordOf(story, 101)).summary(0, 101, { user: 'ana' });
    expect(byUser(usage)).toEqual({ ana: [31, 31] });
    expect(byDay(usage)).toEqual({
      '2026-10-20': 24,
      '2026-10-21': 24,
      '2026-10-22': 34,
      '2026-10-23': 40,
      '2026-10-24': 8,
    });
  });

  it('the time in which license time waited for the corrected clock is spread out again', async () => {
    const story = begin()
      .hold([1, 60], 'ana', 'cad')
      .clock(2, { step: 'agreed', aheadHours: 100 })
      .clock(30, { aheadHours: 72 })
      .clock(50, { aheadHours: 52 })
      .reset(50);
    const usage = await (await recordOf(story, 60)).summary();
    expect(byDay(usage)).toEqual({ '2026-10-20': 23, '2026-10-21': 24, '2026-10-22': 12 });
  });

  it('a reset that goes back too far loses no hours', async () => {
    const story = begin()
      .hold([1, 60], 'ana', 'cad')
      .clock(2, { step: 'accepted', aheadHours: years })
      .clock(20)
      .clock(40)
      .add(50, 'timeReset', { change: { steps: 1, aheadHours: -45 } });
    const record = await recordOf(story, december);
    expect(byUser(await record.summary())).toEqual({ ana: [59, 59] });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 59 }]);
  });

  it('units count against the licensed count of their real month', async () => {
    const story = new ClockStory()
      .license(0, { name: 'ocr', count: 10, overdraft: 10, metered: 'month' })
      .add(1, 'consumed', units(8, 2))
      .outage([2, 3], 25 * 24)
      .add(4, 'consumed', units(7, 3))
      .reset(5);
    const { statement } = await recordOf(story, december);
    expect((await statement('2026-10')).units).toMatchObject([{ used: 15, overdraft: 5 }]);
    expect((await statement('2026-11')).units).toEqual([]);
  });

  it('units of one month are no overdraft in the next, although the servers count them there', async () => {
    const story = new ClockStory()
      .license(0, { name: 'ocr', count: 10, overdraft: 10, metered: 'month' })
      .outage([1, 2], 5 * 24)
      .add(november - 20, 'consumed', units(8, 2))
      .add(november + 20, 'consumed', units(1, 1))
      .reset(november + 30)
      .add(november + 40, 'consumed', { ...units(4, 0), overdraft: true });
    const { statement } = await recordOf(story, december);
    expect((await statement('2026-10')).units).toMatchObject([{ used: 8, overdraft: 0 }]);
    expect((await statement('2026-11')).units).toMatchObject([{ used: 5, overdraft: 0 }]);
  });

  it('prices apply from their real time, also once the files of the step are deleted', async () => {
    const policy = (amount: number) => ({
      text: `policy: 1\nprices: { currency: EUR, features: { ocr: { perUnit: ${amount} } } }`,
    });
    const story = new ClockStory()
      .license(0, { name: 'ocr', count: 99, metered: 'month' })
      .add(1, 'policy', policy(1))
      .clock(2, { step: 'agreed', aheadHours: 9 })
      .add(20, 'policy', policy(10))
      .add(45, 'consumed', units(2, 97));
    const wrong = await recordOf(story, 55);
    await wrong.summary();
    story.reset(50).add(51, 'consumed', units(3, 94)).add(52, 'policy', policy(100)).add(53, 'consumed', units(1, 93));
    const { reader, paths } = await recordOf(story, 60, wrong.directory);
    const costsFrom = async (hour: number) =>
      (await reader.summary({ from: timeAt(hour), nowMs: msAt(60), isWhole: true })).costs?.cents;
    expect([await costsFrom(44), await costsFrom(46)]).toEqual([15_000, 13_000]);
    for (const path of paths.slice(0, 2)) await rm(path);
    expect([await costsFrom(44), await costsFrom(46)]).toEqual([15_000, 13_000]);
  });

  it('a borrow of the wrong time counts through an outage until the date of its token', async () => {
    const story = begin()
      .clock(1, { step: 'agreed', aheadHours: 48 })
      .reset(3)
      .outage([10, 70])
      .hold([2, 70], 'ben', 'cad', borrow(60));
    const record = await recordOf(story, december);
    expect(byUser(await record.summary())).toEqual({ ben: [58, 58] });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 58 }]);
  });

  it('the end of a grant names its real start, also if it was held for longer than the step', () => {
    const story = begin()
      .hold([1, 9], 'ana', 'cad')
      .clock(2, { step: 'agreed', aheadHours: 2 })
      .hold([3, 8], 'ben', 'cad')
      .reset(10);
    const starts = new Map<string, string>();
    const found: string[] = [];
    const placed = new HeldBack((record) => record.kind === 'ended' && found.push(record.since));
    for (const record of story.records) {
      if (record.kind === 'granted') starts.set(record.grant, record.at);
      placed.take(record.kind === 'ended' ? { ...record, since: starts.get(record.grant)! } : record, undefined);
    }
    placed.end();
    expect(found).toEqual([timeAt(3), timeAt(1)]);
  });

  it.each([
    ['from the start', 0, 1],
    ['since a step that has no record', 20, 7],
  ])('a clock that was wrong %s leaves no use in the wrong year', async (_, since, step) => {
    const story = begin().hold([10, 12], 'ana', 'cad').hold([30, 55], 'ben', 'cad').clock(60).clock(61).reset(70);
    const wrong = (at: string) => new Date(Date.parse(at) + (at >= timeAt(since) ? years * hourMs : 0)).toISOString();
    const records = story.records.map((record) => {
      if (record.kind === 'timeReset') return { ...record, from: wrong(record.at), step };
      const from = record.kind === 'clock' && { from: wrong(record.from) };
      return record.kind === 'incident' ? record : { ...record, at: wrong(record.at), ...from };
    });
    Object.defineProperty(story, 'records', { value: records });
    const record = await recordOf(story, december);
    expect(byDay(await record.summary())).toEqual({ '2026-10-20': 2, '2026-10-21': 18, '2026-10-22': 7 });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 27 }]);
  });

  it.each([9, 60])('use counts although records without a step were %d hours ahead', async (aheadHours) => {
    const story = begin();
    for (let hour = 10; hour < 130; hour += 24) story.hold([hour, hour + 1], 'ana', 'cad');
    story
      .add(108, 'opened')
      .add(109, 'timeReset', { change: { steps: 1, aheadHours: -aheadHours } })
      .hold([110, 114], 'ben', 'cad');
    const step = story.records.find(({ kind }) => kind === 'opened')!.n;
    const records = story.records.map((record) => (record.kind === 'timeReset' ? { ...record, step } : record));
    Object.defineProperty(story, 'records', { value: records });
    const record = await recordOf(story, december);
    expect(byUser(await record.summary())).toEqual({ ana: [5, 1], ben: [4, 4] });
    expect(byUser(await record.summary(109.5 - aheadHours, 115 - aheadHours))).toEqual({ ben: [4, 4] });
    expect((await record.statement('2026-10')).seats).toMatchObject([{ seatHours: 9 }]);
  });

  it('a single pass that could not hold back enough asks for a second one', () => {
    const [license, step, granted, ended, reset] = begin()
      .clock(1, { step: 'accepted', aheadHours: years })
      .hold([2, 3], 'ana', 'cad')
      .reset(4).records;
    const read = (report: CapacityReport): Usage => {
      for (const record of [license, step, granted, ended]) report.take(record!);
      for (let n = 5; n <= heldBackMax + 5; n++) report.take({ n, at: ended!.at, kind: 'opened' });
      report.take({ ...reset!, n: heldBackMax + 6 });
      return report.end();
    };
    const query = { nowMs: 0, to: timeAt(24) };
    expect.assertions(1);
    try {
      read(new CapacityReport(query));
    } catch (error) {
      if (error instanceof SecondPassNeeded) expect(seatHours(read(new CapacityReport(query, error.shifts)))).toBe(1);
    }
  });
});

it('a refused step is an incident also in the statements of earlier months', async () => {
  const story = begin().add(november + 1, 'incident', { code: 'TIME_STEP_REFUSED', text: '' });
  const { statement } = await recordOf(story, november + 2);
  expect((await statement('2026-10')).incidents).toEqual([{ code: 'TIME_STEP_REFUSED', times: 1 }]);
});

it('any period has the hours in which a server ran, for random holds, outages and wrong years', {
  tags: 'slow',
}, async () => {
  const random = seededRandom(1);
  const hours = (): readonly [number, number] => {
    const ends = [0, 1].map(() => 1 + Math.floor(150 * random.float()));
    return [Math.min(...ends), Math.max(...ends) + 1];
  };
  for (let run = 0; run < 12; run++) {
    const wanted = [true, true, false, false].map((isBorrow) => ({ span: hours(), isBorrow }));
    const outages = Array.from({ length: run % 3 }, hours);
    const wrong = hours();
    const period = hours();
    const isOff = (hour: number) => outages.some(([from, to]) => hour >= from && hour < to);
    const onceUp = (hour: number): number => (isOff(hour) ? onceUp(hour + 1) : hour);
    const story = begin();
    const [stepAt, resetAt] = [onceUp(wrong[0]), onceUp(wrong[1])];
    let steps = 0;
    for (let hour = 1, downAt = 0; hour <= 152; hour++) {
      if (isOff(hour) && !isOff(hour - 1)) downAt = hour;
      if (isOff(hour)) continue;
      if (isOff(hour - 1)) story.outage([downAt, hour]);
      if (isOff(hour - 1) && steps > 0) steps++;
      if (hour === stepAt) story.clock(hour, { step: 'accepted', aheadHours: years });
      if (hour === stepAt) steps = 1;
      if (hour === resetAt) story.reset(hour, steps);
    }
    const expected = wanted.map(({ span, isBorrow }, at) => {
      const [from, to] = [onceUp(span[0]), onceUp(span[1])];
      // The expiry of a borrow is in license time.
      const until = span[1] + (from >= stepAt && from < resetAt ? years : 0);
      story.hold([from, to], `user${at}`, 'cad', isBorrow ? { ...borrow(until), grant: `b${at}` } : {});
      const counts = (hour: number) => hour >= from && hour < to && (!isOff(hour) || (isBorrow && hour < span[1]));
      return Array.from({ length: 152 }, (_, hour) => hour).filter(counts);
    });
    const record = await recordOf(story, december);
    const found = byUser(await record.summary(...period));
    for (const [at, counted] of expected.entries()) {
      const { length } = counted.filter((hour) => hour >= period[0] && hour < period[1]);
      expect(found[`user${at}`] ?? [0, 0], JSON.stringify({ run, at, wanted, outages, wrong, period })).toEqual([
        length,
        length,
      ]);
    }
    expect((await record.statement('2026-10')).seats[0]?.seatHours ?? 0).toBe(expected.flat().length);
  }
});
