import type { FeatureUse } from '@lic/protocol/api';
import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { CapacityReport } from '../queries/capacity-report.ts';
import { msAt, Story } from '../testing/records.ts';
import { advise } from './advise.ts';

/** A month in which a pool is full on two days, and denies any number of people, some of them repeatedly. */
function scarcePool(seed: number): FeatureUse {
  const random = seededRandom(`range ${seed}`);
  const upTo = (max: number) => random.between(0, max);
  const count = 1 + upTo(5);
  const overdraft = upTo(4);
  const story = new Story().license(0, { name: 'cad', count, ...(overdraft > 0 && { overdraft }) });
  for (const hour of [8, 400]) {
    for (let seat = 0; seat < count + overdraft; seat++) story.hold([hour, hour + 8], `user${seat % 3}`, 'cad');
    for (let user = upTo(14); user > 0; user--) story.deny(hour + 1, `user${user}`, 'cad', { times: 1 + upTo(3) });
  }
  const report = new CapacityReport({ nowMs: msAt(30 * 24), target: [90, 99, 100][upTo(2)] });
  for (const record of story.records) report.take(record);
  return advise(report.end()).features[0]!;
}

/** The count that a reader arrives at: the one that the text says to license, or else the sum of its parts. */
function countIn(text: string): number | undefined {
  const stated = /leaves (\d+) to license/.exec(text);
  if (stated !== null) return Number(stated[1]);
  const parts = [...text.matchAll(/(?:requires about|;) (\d+) (?:seat|more)/g)];
  return parts.length === 0 ? undefined : parts.reduce((sum, [, part]) => sum + Number(part), 0);
}

it('advises a count within its own range, and explains that same count', { tags: 'slow' }, () => {
  const pools = Array.from({ length: 60 }, (_, seed) => scarcePool(seed)).filter(({ advice }) => advice?.range);
  expect(pools.filter(({ overdraft }) => overdraft).length).toBeGreaterThan(10);
  for (const { advice, licensed } of pools) {
    const { recommended, range, text } = advice!;
    expect(countIn(text) ?? licensed, text).toBe(recommended);
    expect(recommended, text).toBeGreaterThanOrEqual(range!.low);
    expect(recommended, text).toBeLessThanOrEqual(range!.high);
    expect(text).toContain(`may be ${range!.low} to ${range!.high}.`);
  }
});
