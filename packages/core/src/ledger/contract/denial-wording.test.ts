import { expect, it } from 'vitest';
import { releasedCases, runCase, version15Cases } from '../testing/denial-cases.ts';
import { wordedDenial } from './denial-wording.ts';
import type { LedgerReply } from './replies.ts';
import { blamesQueue, withoutEarliestTime, wordedRefusal, wordedText } from './stored-wording.ts';

function shownText(reply: LedgerReply): string {
  if (reply.kind === 'denied') return wordedDenial(reply.denial).message;
  return reply.kind === 'refused' ? wordedRefusal(reply.message) : reply.kind;
}

it('shows each stored denial and refusal in plain words', async () => {
  const cases = Object.entries({ ...releasedCases, ...version15Cases });
  const lines = cases.map(([name, run]) => `${name}: ${shownText(runCase(run, 15).reply)}\n`);
  await expect(lines.join('')).toMatchFileSnapshot('../testing/shown-denials.txt');
});

it('keeps the time from which a named seat can be reassigned', () => {
  const stored =
    'A seat of "cad" 1.0 is free, but 1 of 1 changes of this month are used: it can go to another user from 2026-07-01T00:00:00.000Z on.';
  expect(wordedText(stored)).toContain('(1 of 1 used). It can be reassigned from 2026-07-01T00:00:00.000Z.');
});

it('recognizes the stored denial that blames the queue', () => {
  const stored = ['Others wait for "cad" already.', '2 of 2 seats of "cad" are in use.'];
  expect(stored.map((text) => blamesQueue(wordedText(text)))).toEqual([true, false]);
});

it.each([
  ['2 of 2 units of "pages" are used.', ' The counter begins anew at 2026-07-01T00:00:00.000Z.', ''],
  [
    'A seat of "cad" 1.0 is free, but 1 of 1 changes of this month are used',
    ': it can go to another user from 2026-07-01T00:00:00.000Z on',
    '.',
  ],
])('removes the stored time after: %s', (before, time, after) => {
  expect(withoutEarliestTime(before + time + after)).toBe(before + after);
});
