import {
  adminKeyOf,
  formatPersonalKey,
  hasPersonalKey,
  parsePersonalKey,
  personalPublicKeyOf,
  personalSecretBytes,
  personalSecretOf,
} from '@lic/core/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { labelOfAccessId } from './hosting-pull.ts';
import { generationOfCheck, personalAccessIdOf, personalCheckOf, publicKeyOfAccessId } from './personal-key-checks.ts';

const seeded = { seed: 1, numRuns: 50 };
const value = 'a'.repeat(64);
const keys = fc
  .record({
    label: fc.string({ unit: fc.constantFrom(...'019afxz'), minLength: 20, maxLength: 20 }),
    random: fc.uint8Array({ minLength: personalSecretBytes, maxLength: personalSecretBytes }),
    generation: fc.integer({ min: 1, max: 999_999 }),
  })
  .map(({ label, random, generation }) => ({
    label,
    secret: personalSecretOf(random),
    check: personalCheckOf({ generation, value }, label, 'a public key'),
  }));

describe('a personal key', () => {
  it('fits a dialog, and is read however a mail program has changed it', () => {
    const marks = fc.constantFrom('', ' ', '\r\n> ', '\u00ad', '\u200b');
    const isRead = fc.property(keys, fc.nat(130), marks, (key, at, mark) => {
      const text = formatPersonalKey(key);
      expect(text.length).toBeLessThanOrEqual(134);
      const broken = text.slice(0, at) + mark + text.slice(at);
      const forms = [broken, broken.toUpperCase(), text.replaceAll('-', '–'), `ann,"${broken}" 2 days`, text + text];
      for (const form of forms) {
        expect(parsePersonalKey(form)).toEqual(key);
        expect(hasPersonalKey(form)).toBe(true);
      }
    });
    fc.assert(isRead, seeded);
  });

  it('is recognized but not read if it is cut off, or stands beside another', () => {
    const isRefused = fc.property(keys, keys, fc.integer({ min: 1, max: 110 }), (key, other, lostChars) => {
      const text = formatPersonalKey(key);
      for (const form of [text.slice(0, -lostChars), `${text} ${formatPersonalKey(other)}`]) {
        expect(parsePersonalKey(form)).toBeUndefined();
        expect(hasPersonalKey(form)).toBe(true);
      }
    });
    fc.assert(isRefused, seeded);
    expect(hasPersonalKey('public-user-interfaces')).toBe(false);
  });

  it('keeps its derivations, on which issued keys depend', async () => {
    const label = 'b'.repeat(20);
    const publicKey = await personalPublicKeyOf(value);
    const check = personalCheckOf({ generation: 12, value }, label, publicKey);
    const accessId = personalAccessIdOf(label, publicKey);
    expect(check).toMatchInlineSnapshot(`"12xc20255d1b16a5697ae61cdd27aa2dfd7"`);
    expect(generationOfCheck(check)).toBe(12);
    expect(publicKey).not.toBe((await adminKeyOf(value)).publicKey);
    expect(labelOfAccessId(accessId)).toBe(label);
    expect(publicKeyOfAccessId(accessId)).toBe(publicKey);
    expect(publicKeyOfAccessId(`${label}.0123456789abcdef`)).toBeUndefined();
  });
});
