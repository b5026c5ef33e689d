import { dayMs } from '@lic/runtime/internal/durations';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { prevails, priorityLimits, type RivalPriority } from './rival-priority.ts';

const { sameMs, headStartMs } = priorityLimits;
const base: RivalPriority = { vendor: 'acme', instance: 'b', serial: 1, rank: 2, servedMs: 60_000, isYielding: false };
const recovered = (agoMs: number, atMs = 2) => ({ recovery: { atMs, agoMs } });

const times = fc.constantFrom(0, sameMs, sameMs + 1, 2 * sameMs, headStartMs, headStartMs + sameMs, dayMs);
const standings = (instance: string): fc.Arbitrary<RivalPriority> =>
  fc
    .record({
      rank: fc.integer({ min: 1, max: 3 }),
      servedMs: times,
      isYielding: fc.boolean(),
      recovery: fc.option(fc.record({ atMs: fc.integer({ min: 1, max: 3 }), agoMs: times }), { nil: undefined }),
    })
    .map((facts) => ({ ...base, instance, ...facts }));

describe('of two instances', () => {
  it.each<[string, Partial<RivalPriority>, Partial<RivalPriority>]>([
    ['one that grants beats one that yields', { servedMs: 0 }, { isYielding: true, rank: 1 }],
    ['the one that has served longer continues', { servedMs: 60_001 + sameMs, rank: 3 }, {}],
    ['the better rank decides between equals', { rank: 1 }, { servedMs: 60_000 + sameMs }],
    ['a running triad beats a restored copy', {}, { servedMs: 5_000, rank: 1, ...recovered(5_000) }],
    ['a recovery beats stale servers that started first', { servedMs: 0, ...recovered(dayMs) }, { rank: 1 }],
    ['a recovery beats an earlier one', { servedMs: 0, ...recovered(dayMs) }, recovered(9 * dayMs, 1)],
    ['a triad in service beats a forgotten copy', { servedMs: headStartMs }, { servedMs: 0, ...recovered(dayMs) }],
  ])('%s', (_what, winner, loser) => {
    const [one, other] = [
      { ...base, ...winner },
      { ...base, instance: 'a', ...loser },
    ];
    expect([prevails(one, other), prevails(other, one)]).toEqual([true, false]);
  });

  it('exactly one continues', () => {
    const property = fc.property(standings('a'), standings('b'), (a, b) => prevails(a, b) !== prevails(b, a));
    fc.assert(property, { seed: 1, numRuns: 1_000 });
  });
});

it('of three instances that all yield, one beats both others, so it grants again', () => {
  const property = fc.property(standings('a'), standings('b'), standings('c'), (...three) => {
    const all = three.map((one) => ({ ...one, isYielding: true }));
    return all.some((one) => all.every((other) => other === one || prevails(one, other)));
  });
  fc.assert(property, { seed: 1, numRuns: 500 });
});
