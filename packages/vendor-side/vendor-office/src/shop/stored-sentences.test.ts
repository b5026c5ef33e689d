import { expect, it } from 'vitest';
import { storedSentence } from './stored-sentences.ts';

it('keeps the released sentence for the loss of uncounted seats', () => {
  const loss = { feature: 'print', version: '1', before: 'uncounted' } as const;
  expect(storedSentence({ code: 'seatsLost', loss: { ...loss, after: 0, atMs: 0 } })).toBe(
    '"print" 1 has no seats instead of uncounted from now on.',
  );
  expect(storedSentence({ code: 'seatsLost', loss: { ...loss, after: 1, atMs: Date.UTC(2027, 0, 11) } })).toBe(
    '"print" 1 has 1 seat instead of uncounted from 2027-01-11.',
  );
  expect(storedSentence({ code: 'seatsLost', loss: { ...loss, after: 3, atMs: 0, withOverdraft: true } })).toBe(
    '"print" 1 has 3 seats instead of uncounted (overdraft included) from now on.',
  );
});

it('names the former count of counted seats', () => {
  const loss = { feature: 'print', version: '1', before: 5, after: 2, atMs: 0 };
  expect(storedSentence({ code: 'seatsLost', loss })).toContain('2 seats instead of 5');
});
