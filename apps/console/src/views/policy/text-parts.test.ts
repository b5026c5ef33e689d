import { expect, it } from 'vitest';
import { findIn, lineAt, partAround, partAt, partBefore, partChars, shownText, withTyped } from './text-parts.ts';

const long = `${Array.from({ length: 12_000 }, (_, at) => `  - user${at + 1}`).join('\n')}\n`;

it('does not split a text of ordinary length', () => {
  const text = long.slice(0, 2 * partChars);
  expect(shownText(partAt(text, 500))).toBe(text);
});

it('shows each line of a long text in one of its short parts', () => {
  const parts = [partAt(long, 0)];
  while (parts.at(-1)!.end < long.length) parts.push(partAt(long, parts.at(-1)!.end + 1));
  expect(parts.map(shownText).join('\n') === long).toBe(true);
  expect(Math.max(...parts.map((part) => shownText(part).length))).toBeLessThan(partChars + 20);
});

it('skips no line on the way back, although the previous part begins with a long line', () => {
  const text = `${'x'.repeat(partChars)}\n${long}`;
  const part = partAt(text, 1.5 * partChars);
  expect(partBefore(part)).toEqual({ text, start: 0, end: part.start - 1 });
});

it('changes only the lines of the part, and splits a long paste', () => {
  const part = partAt(long, long.indexOf('user5000'));
  const typed = shownText(part).replace('user5000', 'ann\n  - bob');
  const changed = withTyped(part, typed);
  expect(shownText(changed) === typed).toBe(true);
  expect(changed.text === long.replace('user5000', 'ann\n  - bob')).toBe(true);
  const pasted = withTyped(partAt('policy: 1', 0), long);
  expect(pasted).toEqual(partAt(long, 0));
});

it('finds a line by its number, and text in any case from a position on', () => {
  const lineOf = (wanted: string, from: number): number | undefined => {
    const found = findIn(long, wanted, from);
    return found && lineAt(long, found.start);
  };
  expect(lineOf('11000', 0)).toBe(11_000);
  expect(lineOf('20000', 0)).toBeUndefined();
  expect(lineOf('USER119', long.indexOf('user2000'))).toBe(11_900);
  expect(lineOf('user7', long.length)).toBe(7);
  expect(lineOf('user.', 0)).toBeUndefined();
});

it('shows a match that follows a very long line', () => {
  const text = `${'x'.repeat(3 * partChars)}\nwanted\n`;
  expect(shownText(partAround(text, findIn(text, 'wanted', 0)!))).toContain('wanted');
});
