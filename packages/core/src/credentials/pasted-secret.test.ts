import fc from 'fast-check';
import { expect, it } from 'vitest';
import { pastedSecret } from './pasted-secret.ts';

const hex = '0123456789abcdef'.repeat(4);
const admin = `lic-admin-${hex}`;
const bare = `-${'Ab3_-z'.repeat(7)}`;

it('finds each kind of secret after words, in quotes, and with an invisible character anywhere', () => {
  const property = fc.property(
    fc.constantFrom(admin, bare, `lic-hosting-2-${hex}`, `lic-staff-Ann-Lee-${hex}`),
    fc.constantFrom('', "Administrator's secret: ", 'The secret of ann, which is shown only now:\n', 'Bearer '),
    fc.constantFrom(['', ''], ['"', '"'], ["'", "'"], ['„', '“'], ['`', '`'], ['<', '>']),
    fc.tuple(fc.nat(90), fc.constantFrom('', '\u200b', '\u00ad', '\u2060', '\ufeff')),
    (secret, words, [open, close], [at, invisible]) => {
      const text = `${words}${open}${secret.slice(0, at)}${invisible}${secret.slice(at)}${close}\r\n`;
      expect(pastedSecret(text)).toBe(secret);
    },
  );
  fc.assert(property, { seed: 1 });
});

it.each([
  `Administrator's secret: ${admin}\nConsole: https://a.example`,
  `${admin.slice(0, 40)}\r\n ${admin.slice(40)}.`,
  admin.replaceAll('-', '\u2011'),
  admin + admin,
])('finds the secret in %j', (text) => {
  expect(pastedSecret(text)).toBe(admin);
});

it.each([
  ['a token that was written by hand', '"open: sesame"'],
  ['a token in base64', `${bare}=`],
  ['a secret that is too long', `${admin}0`],
  ['two secrets', `${admin} lic-admin-${'f'.repeat(64)}`],
  ['a text above the limit', `${'word '.repeat(1_000)}${admin}`],
])('only trims %s', (_what, text) => {
  expect(pastedSecret(` ${text}\n`)).toBe(text);
});
