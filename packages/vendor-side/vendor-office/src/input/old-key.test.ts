import fc from 'fast-check';
import { expect, it } from 'vitest';
import { faultOfOldKey, isGuessable, normalOldKey } from './old-key.ts';

it('keeps the normal form that journals have hashed', () => {
  expect(normalOldKey(' {ab-O0 Il1}_+/=.Ｚ\u200b–é\n')).toBe('{ABO0IL1}_+/=.ZE\u0301');
});

it('ignores case, spaces and dashes anywhere', () => {
  const filler = fc.constantFrom(' ', '-', '\u2011', '\u00a0', '\r\n', '\u00ad', '\ufeff');
  fc.assert(
    fc.property(fc.string(), fc.string(), filler, (start, end, between) => {
      expect(normalOldKey(start.toLowerCase() + between + end.toUpperCase())).toBe(normalOldKey(start + end));
    }),
    { seed: 1 },
  );
});

it('takes 1 to 200 bytes', () => {
  const texts = [' - ', 'a', 'ä'.repeat(100), `${'ä'.repeat(100)}a`];
  expect(texts.map(faultOfOldKey)).toEqual(['empty', undefined, undefined, 'tooLong']);
});

it('calls short keys, addresses and serial numbers guessable', () => {
  const weak = ['4711', 'K7QX-92MD', '4929-1837-5561-0284', 'ann.miller@example.com', 'ACME-000000000017'];
  const strong = ['K7QX-92MD-PL4W-ZT8B', '9f59f905-08c2-49e7-827e-624425c7f55b'];
  expect([...weak, ...strong].filter((key) => isGuessable(key))).toEqual(weak);
  expect(isGuessable('ACME-STUDIO-1017-PROFESSIONAL', 'ACME-STUDIO-1018-PROFESSIONAL')).toBe(true);
  expect(isGuessable('K7QX-92MD-PL4W', 'K7QY-H3NC-6RVW')).toBe(false);
});
