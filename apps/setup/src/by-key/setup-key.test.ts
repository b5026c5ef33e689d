import { sha256Hex } from '@lic/core';
import { parseLicenseKey } from '@lic/vendor';
import { expect, it } from 'vitest';
import { doubtAbout, keyHashOf, keyToSend } from './setup-key.ts';

const own = '00000-00000-00000-00000-00012';

it('sends and remembers a key of lic in every form that was valid before', () => {
  for (const typed of [own, own.replaceAll('-', ' '), `Your key: ${own}.`, `${'word '.repeat(50)}${own}`]) {
    const key = keyToSend(typed);
    expect(parseLicenseKey(key)).toBe(own);
    expect(key).toMatch(/^\S{1,200}$/);
    expect(keyHashOf(key)).toBe(sha256Hex(own));
    expect(doubtAbout(key)).toBeUndefined();
  }
});

it('does not correct an old key, even if it passes the checksum', () => {
  for (const key of ['k7qx-92md', `PRO-${own}`, own.replace('0', 'O')]) expect(keyToSend(key)).toBe(key);
  expect(keyHashOf(keyToSend(' k7qx 92md'))).toBe(keyHashOf('K7QX92MD'));
});

it('refuses only a text that no vendor can know, and doubts a typing error', () => {
  for (const typed of [' ', 'x'.repeat(201)]) expect(() => keyToSend(typed)).toThrow('25 letters and digits');
  expect(doubtAbout(keyToSend(own.replace('2', '3')))).toContain('typo');
});
