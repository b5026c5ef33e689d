import { describe, expect, it } from 'vitest';
import { beginsUsageFile, readUsageFileName, usageFileName, usageFileRecordsMax } from './files.ts';

const noon = Date.UTC(2026, 11, 17, 12);
const midnight = Date.UTC(2026, 11, 18);

describe('files of the usage record', () => {
  it('rotate daily and at a record limit', () => {
    expect(beginsUsageFile(1, noon, 0)).toBe(true);
    expect(beginsUsageFile(2, noon, noon)).toBe(false);
    expect(beginsUsageFile(3, midnight, midnight - 1)).toBe(true);
    expect(beginsUsageFile(4, midnight + 1, midnight)).toBe(false);
    expect(beginsUsageFile(usageFileRecordsMax, noon, noon)).toBe(false);
    expect(beginsUsageFile(usageFileRecordsMax + 1, noon, noon)).toBe(true);
  });

  it('are named by their day and first record, in the order of the records', () => {
    const names = [
      usageFileName(1, noon),
      usageFileName(99, noon),
      usageFileName(100_001, noon),
      usageFileName(100_002, midnight),
    ];
    expect(names[0]).toBe('2026-12-17-000000000001.jsonl');
    expect([...names].sort()).toEqual(names);
    expect(names.map(readUsageFileName)).toMatchObject([
      { day: '2026-12-17', first: 1 },
      { first: 99 },
      { first: 100_001 },
      { day: '2026-12-18', first: 100_002 },
    ]);
  });

  it('are distinguished from other files', () => {
    for (const name of ['2026-12-17.jsonl', '2026-12-17-1.jsonl', '2026-12-17-000000000001.jsonl.tmp', 'owner.rec'])
      expect(readUsageFileName(name)).toBeUndefined();
  });
});
