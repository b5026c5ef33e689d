import { expect, it } from 'vitest';
import { Deferrals, deferralsMax } from './deferrals.ts';

it('restarts only the oldest wait when there are too many', () => {
  let nowMs = 0;
  const deferrals = new Deferrals({ monotonic: () => nowMs });
  for (let key = 0; key <= deferralsMax; key++) deferrals.ageMs(String(key));
  nowMs = 500;
  expect([deferrals.ageMs('1'), deferrals.ageMs('0')]).toEqual([500, 0]);
});
