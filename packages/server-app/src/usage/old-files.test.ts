import type { UsageLine } from '@lic/core';
import { usageFileName } from '@lic/core/internal';
import { dayMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import { oldUsageFiles } from './old-files.ts';

const msOf = (day: number): number => Date.UTC(2027, 0, 1, 12) + day * dayMs;
const timeOf = (day: number): string => new Date(msOf(day)).toISOString();
const step = (from: number, to: number, kind = 'accepted') =>
  [to, { kind: 'clock', from: timeOf(from), ranMs: 0, step: kind }] as const;
const reset = (to: number, undone: number) => [to, { kind: 'timeReset', step: undone }] as const;

/** How many files are old with `keepDays: 10`. Each has one record, and is given by its day. */
function oldOf(files: readonly (number | readonly [number, object])[], today: number): number {
  const firstRecords = new Map(
    files.map((file, at) => {
      const [day, fields] = typeof file === 'number' ? [file, { kind: 'opened' }] : file;
      return [usageFileName(at + 1, msOf(day)), { at: timeOf(day), ...fields } as UsageLine];
    }),
  );
  return oldUsageFiles([...firstRecords.keys()].sort(), { nowMs: msOf(today), keepDays: 10, firstRecords }).length;
}

it('deletes files by their age, but never the newest', () => {
  expect([10, 11, 12, 99].map((today) => oldOf([0, 1, 5], today))).toEqual([0, 1, 2, 2]);
});

it.each(['start', 'agreed', 'accepted'])('a step of the kind %s makes no file older', (kind) => {
  const files = [0, 5, step(5, 805, kind), 806];
  expect([806, 811, 816].map((today) => oldOf(files, today))).toEqual([0, 1, 3]);
});

it('steps add up, but short outages delay deletion only by the longest', () => {
  expect(oldOf([0, step(0, 30), step(30, 60)], 60)).toBe(0);
  expect(oldOf([0, step(0, 30, 'start'), step(30, 60, 'start')], 60)).toBe(0);
  const weekends = [0, step(1, 4, 'start'), step(5, 8, 'start'), step(9, 12, 'start')];
  expect([13, 14].map((today) => oldOf(weekends, today))).toEqual([0, 1]);
});

it('files of a wrong year go with those after the reset, and their step no longer delays anything', () => {
  const files = [0, step(1, 801), 802, reset(3, 2), 4];
  expect([10, 11, 14].map((today) => oldOf(files, today))).toEqual([0, 1, 4]);
});
