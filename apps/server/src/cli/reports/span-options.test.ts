import { expect, it } from 'vitest';
import { spanOf } from './span-options.ts';

it('accepts inclusive dates, and timestamps', () => {
  expect(spanOf({ from: '2026-12-01', to: '2026-12-31' })).toEqual({
    fromMs: Date.UTC(2026, 11, 1),
    toMs: Date.UTC(2027, 0, 1),
  });
  expect(spanOf({ to: '2026-12-17T08:00+01:00' })).toEqual({
    fromMs: Number.NEGATIVE_INFINITY,
    toMs: Date.UTC(2026, 11, 17, 7),
  });
});

it.each(['yesterday', '2026-02-30', '17.12.2026', '2026-12-17T08:00', ''])('refuses %j', (from) => {
  expect(() => spanOf({ from })).toThrow('--from takes a date');
});

it('refuses a time that ends before it begins', () => {
  expect(() => spanOf({ from: '2026-12-02', to: '2026-12-01' })).toThrow('is earlier than the start');
});
