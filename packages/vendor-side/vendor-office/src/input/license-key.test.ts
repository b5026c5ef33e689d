import { anyText } from '@lic/core/internal/testing';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { licenseKeyOf, parseLicenseKey } from './license-key.ts';

const keys = fc.uint8Array({ minLength: 24, maxLength: 24 }).map(licenseKeyOf);

function outcomeOf(text: string): string {
  try {
    return parseLicenseKey(text);
  } catch (error) {
    return (error as { code: string }).code;
  }
}

it('reads a key as it is typed from a phone call, or pasted from a mail', () => {
  fc.assert(
    fc.property(keys, fc.constantFrom('', ' ', '\u2013', '\u2212', '\u00a0', '-\r\n', '\u200b'), (key, dash) => {
      expect(key).toMatch(/^(?:[\dA-HJKMNP-TV-Z]{5}-){4}\w{5}$/);
      const typed = key.toLowerCase().replaceAll('-', dash).replaceAll('0', 'o').replace('1', 'l').replace('1', 'I');
      expect(outcomeOf(` ${typed}\n`)).toBe(key);
    }),
    { seed: 1 },
  );
});

it('notices each wrong character, and each swap of two', () => {
  const key = Array.from(licenseKeyOf(Buffer.from('any twenty-four bytes do')).replaceAll('-', ''));
  const typed = key.flatMap((char, at) => [
    ...Array.from('0123456789ABCDEFGHJKMNPQRSTUVWXYZ', (wrong) => key.with(at, wrong)),
    ...key.slice(0, at).map((other, to) => key.with(at, other).with(to, char)),
    key.toSpliced(at, 1),
  ]);
  const wrong = typed.map((chars) => chars.join('')).filter((text) => text !== key.join(''));
  expect(new Set(wrong.map(outcomeOf))).toEqual(new Set(['LICENSE_KEY_INVALID']));
});

it('refuses other text', { tags: 'slow' }, () => {
  const texts = fc.sample(anyText({ maxLength: 40, size: 'max' }), { seed: 1, numRuns: 200 });
  expect(new Set(texts.map(outcomeOf))).toEqual(new Set(['LICENSE_KEY_INVALID']));
});

it('ignores marks, reads letters that look like Latin ones, and finds one key among other words', () => {
  const cyrillic = (key: string) =>
    key.replace(/[ABCEHKMPTX]/g, (one) => 'АВСЕНКМРТХ'['ABCEHKMPTX'.indexOf(one)] ?? '');
  fc.assert(
    fc.property(keys, (key) => {
      const marked = [`${key}.`, `"${key}"`, `„${key}“`, `**${key}**`, `<${key}>™`, `\`${key}\`…`];
      const joined = ['_', '.', '/', 'ー', ' - '].map((mark) => key.replaceAll('-', mark));
      const among = [`License key: ${key}`, `Hello ${key} again`, `Ключ: ${key}`, `Key ${key.replaceAll('-', ' ')}.`];
      const twice = [key + key, `${key}\n${key}`, `${key} (${key})`];
      for (const text of [...marked, ...joined, ...among, ...twice, cyrillic(key), cyrillic(key).toLowerCase()])
        expect(outcomeOf(text), text).toBe(key);
    }),
    { seed: 1, numRuns: 40 },
  );
});

it('says what is wrong with a key', () => {
  const [key = '', other] = fc.sample(keys, { seed: 1, numRuns: 2 });
  expect(() => parseLicenseKey(`"${key.slice(1)}".`)).toThrow('the key you entered has 24');
  expect(() => parseLicenseKey(`Ж${key.slice(1)}`)).toThrow('this one contains "Ж"');
  expect(() => parseLicenseKey(`License key: U${key.slice(1)}`)).toThrow('typo');
  expect(() => parseLicenseKey(`${key} or ${other}`)).toThrow('more than one');
});
