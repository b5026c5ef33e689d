import fc from 'fast-check';
import { expect, test } from 'vitest';
import { kinds } from '../state/record-kinds.ts';
import type { Outcome, Result } from '../state/records.ts';
import { SortedOutcomes } from './sorted-outcomes.ts';

const result = (seq: number): Outcome => ({ kind: kinds.result, seq }) as Result;

test('behaves like a map keyed by sequence number', () => {
  const change = fc.record({ isDeleted: fc.boolean(), seq: fc.nat(20) });
  fc.assert(
    fc.property(fc.array(change), (changes) => {
      const outcomes = new SortedOutcomes();
      const expected = new Map<number, Outcome>();
      for (const { isDeleted, seq } of changes) {
        const outcome = result(seq);
        if (isDeleted) outcomes.delete(seq);
        else outcomes.set(outcome);
        if (isDeleted) expected.delete(seq);
        else expected.set(seq, outcome);
        for (let one = 0; one <= 20; one++) expect(outcomes.get(one)).toBe(expected.get(one));
      }
      expect([...outcomes.values()]).toEqual([...expected].sort(([a], [b]) => a - b).map(([, outcome]) => outcome));
    }),
  );
});

test('keeps its outcomes and their order when it becomes large', () => {
  const outcomes = new SortedOutcomes();
  const all = Array.from({ length: 600 }, (_, seq) => result(seq));
  for (const outcome of all.toReversed()) outcomes.set(outcome);
  outcomes.delete(0);
  expect([outcomes.get(0), outcomes.get(1), outcomes.get(599)]).toEqual([undefined, all[1], all[599]]);
  expect(outcomes.values()).toEqual(all.slice(1));
});
