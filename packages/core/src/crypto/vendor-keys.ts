import { invalidPublicKey, publicKeyFromPem, publicKeyToDer } from './public-key.ts';

/**
 * The vendor's public keys, as one string or a list of strings in the format of `vendor.pub`: `ed25519:…`, `rsa:…`, or
 * PEM. White space around a key is ignored, and one string may contain several keys.
 */
export type VendorKeys = string | readonly string[];

/** Matches a PEM block, even a truncated one, or a word. */
const keyPattern = /-----BEGIN [\s\S]*?(?:-----END [^-]*-----|$)|\S+/g;

/**
 * The text of each distinct key.
 *
 * @throws `KEY_INVALID` if a key is malformed, or there is none. For a file name, the error says to pass the file's
 * content.
 */
export const readVendorKeys = (given: VendorKeys): readonly [string, ...string[]] => {
  const [first, ...more] = new Set((Array.isArray(given) ? given : [given]).flatMap(keysIn));
  return first === undefined ? invalidPublicKey('expected at least one, got none') : [first, ...more];
};

const keysIn = (text: unknown): readonly string[] => {
  // Programs in JavaScript may pass what `readFileSync` gives without an encoding.
  if (typeof text !== 'string')
    return invalidPublicKey(`expected a string, got a value of type ${typeof text} (read a file as "utf8")`);
  return (text.match(keyPattern) ?? []).map((word) => {
    if (word.startsWith('-----BEGIN ')) return publicKeyFromPem(word);
    // Only a text with a dot is shown. No key contains a dot, so a private key is never printed.
    if (!/^(ed25519|rsa):/.test(word) && word.includes('.'))
      return invalidPublicKey(`"${word.slice(0, nameCharsShown)}" is a file name; pass the contents`);
    publicKeyToDer(word);
    return word;
  });
};

const nameCharsShown = 128;
