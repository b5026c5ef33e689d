import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { supersededText } from '../terms/superseded-licenses.ts';
import { wordedRefusal, wordedText } from './stored-wording.ts';

const ledgerDirectory = new URL('..', import.meta.url);
const refuses = /\b(?:rejected|refused|rememberRefusal)\(|'BAD_COMMAND'/;
const commentOrLiteral = /\/\/.*|\/\*[\s\S]*?\*\/|'([^'\n]*)'|"([^"\n]*)"|`([^`]*)`/g;

/** Words that the manual and the messages no longer use. */
const oldWording =
  /in force|meanwhile|at once|any more|for good|by itself|given back|\b(?:draw|right|place|exchange|names no|needs? ledger)\b/i;

/** The texts in the source files that refuse commands, with a number for each value. Denials have their own test. */
function storedTexts(): readonly string[] {
  const sources = readdirSync(ledgerDirectory, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !/\.test\.|^testing/.test(path))
    .map((path) => readFileSync(new URL(path, ledgerDirectory), 'utf8'))
    .filter((source) => refuses.test(source));
  const literals = sources.flatMap((source) => [...source.replaceAll(/\bdeny\(.*/g, '').matchAll(commentOrLiteral)]);
  const texts = literals.map((match) => match[1] ?? match[2] ?? match[3] ?? '').filter((text) => text.includes(' '));
  return [...new Set(texts.map(withNumbers))].sort();
}

const isSentence = (text: string): boolean => text.endsWith('.');
const storedSentences = (): readonly string[] => storedTexts().filter(isSentence);

function withNumbers(template: string): string {
  let value = 100;
  return template.replaceAll(/\$\{[^}]*\}/g, () => String(++value));
}

/** Refusals that the ledger puts together from phrases, and what is shown for them. */
const composed = [
  [
    'ann is the last administrator with the role admin whose right is in force: add another one first.',
    'ann is the last administrator with an active admin role. Add another one first.',
  ],
  [
    'ann is the last administrator with the role admin whose right has no end: add another one first.',
    'ann is the last administrator whose admin role does not expire. Add another one first.',
  ],
  [
    'ann has no seat of "cad" 1.0. "lic name" lists the named users.',
    'ann is not a named user of "cad" 1.0. Run `lic name` to list the named users.',
  ],
  [
    'The license allows the early return of 2 seats of "cad" each month: 0 left, 1 needed. The borrow stays valid.',
    'The license limits early returns to 2 seats of "cad" per month (remaining: 0, needed: 1). The borrow stays valid.',
  ],
  ['The queue place has ended (expired). Check out again.', 'The queue entry has ended (expired). Check out again.'],
] as const;

it('shows no refusal in the old wording', () => {
  expect(
    storedSentences()
      .map(wordedRefusal)
      .filter((shown) => oldWording.test(shown)),
  ).toEqual([]);
});

it('has a sample of each phrase in the old wording that is part of a refusal', () => {
  const phrases = storedTexts().filter((text) => !isSentence(text) && oldWording.test(text));
  expect(phrases.filter((phrase) => !composed.some(([stored]) => stored.includes(phrase)))).toEqual([]);
});

// Review each new line of the snapshot. The sentences in `composed` appear there unchanged, since they lack their phrases.
it('lists each refusal with the wording that is shown', async () => {
  const entries = storedSentences().map((stored) => {
    const shown = wordedRefusal(stored);
    return `stored: ${stored}\n${shown === stored ? '' : ` shown: ${shown}\n`}`;
  });
  await expect(entries.join('\n')).toMatchFileSnapshot('../testing/shown-refusals.txt');
});

it('keeps every value of a refusal', () => {
  const valuesIn = (text: string) => text.match(/\b10\d\b/g)?.sort();
  for (const stored of storedSentences()) expect(valuesIn(wordedRefusal(stored)), stored).toEqual(valuesIn(stored));
});

it.each(composed)('rewords: %s', (stored, shown) => {
  expect(wordedRefusal(stored)).toBe(shown);
});

it.each(['$& $1 $$', 'rights in force, at once', 'two\nlines'])('leaves the name %j as it is', (name) => {
  const withName = (text: string) => text.replace('ann', () => name);
  for (const [stored, shown] of composed) expect(wordedRefusal(withName(stored))).toBe(withName(shown));
});

it('rewords the incident of a superseded license', () => {
  expect(wordedText(supersededText({ id: 'old', by: 'new' }))).toBe(
    'License old is active, although license new has superseded it.',
  );
});
