import type { Advice } from '@lic/protocol/api';
import type { Sizing } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { pastShortageText } from './past-shortage.ts';

const outcome = { seats: 14, short: 0, servedPercent: 100, people: 0, waits: 0, waitedMs: 0, denied: 0 };
const proposed = { ...outcome, seats: 10, servedPercent: 99.6 };
const sizing: Sizing = { target: 99, requests: 500, needed: 9, growth: 0, margin: 1, present: outcome, proposed };
const advice: Advice = { action: 'reduce', recommended: 10, change: -4, reason: 'SPARE', text: '', rank: 0 };
const counts = [
  { from: new Date(2030, 0, 1).toISOString(), licensed: 4 },
  { from: new Date(2030, 0, 15).toISOString(), licensed: 14 },
];
const raised = { advice, counts, peopleShort: 10, sizing };

it('says that the shortages were before a purchase', () => {
  expect(pastShortageText(raised)).toBe('The shortages occurred before the count was raised to 14 on 2030-01-15.');
});

it('gives the share of served requests if the current count was also too low at times', () => {
  const text = pastShortageText({ ...raised, sizing: { ...sizing, present: { ...outcome, short: 1 } } });
  expect(text).toBe('That would still have served 99.6% of requests immediately.');
});

it('explains nothing if the advice does not contradict the figures', () => {
  expect(pastShortageText({ ...raised, peopleShort: 0 })).toBe('');
  expect(pastShortageText({ ...raised, advice: { ...advice, action: 'buy' } })).toBe('');
});
