import { expect, it } from 'vitest';
import { playMonth } from './month.ts';

it("breaks no promise in a team's month on hosted seats", { tags: ['guarantee'] }, async () => {
  const { violations, counts } = await playMonth(38);
  expect(violations).toEqual([]);
  expect(counts.get('seats given back')).toBeGreaterThan(5);
});
