import { expect, it } from 'vitest';
import { beginSearch, type ForkSearch, narrowed, nextNumbers } from './fork-search.ts';

function search(own: { first: number; records: number }, theirs: (n: number) => string) {
  let found: ForkSearch = beginSearch(own);
  let questions = 0;
  for (let numbers = nextNumbers(found); numbers.length > 0; numbers = nextNumbers(found), questions++) {
    const compared = numbers.map((n) => ({ n, mine: `hash ${n}`, theirs: theirs(n) }));
    found = narrowed(found, compared);
  }
  return { ...found, questions };
}

const sharing = (last: number) => (n: number) => (n <= last ? `hash ${n}` : 'other');

it('finds each fork of each short record', () => {
  for (let records = 0; records <= 30; records++)
    for (let last = 0; last <= records; last++)
      expect(search({ first: Math.min(1, records), records }, sharing(last))).toMatchObject({
        low: last,
        isShared: true,
      });
});

it('needs few questions for a long record, and one if the other side has all of it', () => {
  const own = { first: 1, records: 100_000_000 };
  expect(search(own, sharing(87_654_321))).toMatchObject({ low: 87_654_321, questions: 9 });
  expect(search(own, sharing(own.records))).toMatchObject({ low: own.records, questions: 1 });
});

it('is exact only if both sides still have a shared record', () => {
  const deletedUpTo = (last: number) => (n: number) => (n <= last ? 'deleted' : sharing(50)(n));
  expect(search({ first: 1, records: 99 }, deletedUpTo(49))).toMatchObject({ low: 50, isShared: true });
  expect(search({ first: 1, records: 99 }, deletedUpTo(60))).toMatchObject({ low: 60, isShared: false });
  expect(search({ first: 70, records: 99 }, sharing(50))).toMatchObject({ low: 69, isShared: false });
});

it('learns nothing from a server that has to be asked later', () => {
  const begun = beginSearch({ first: 1, records: 9 });
  expect(narrowed(begun, [{ n: 9, mine: 'hash 9', theirs: 'later' }])).toBe(begun);
});
