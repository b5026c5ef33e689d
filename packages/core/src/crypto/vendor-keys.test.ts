import { expect, it } from 'vitest';
import { ed25519Scheme } from './node.ts';
import { publicKeyToPem } from './public-key.ts';
import { readVendorKeys } from './vendor-keys.ts';

const keyOf = async (fill: number) => ed25519Scheme.generate(new Uint8Array(32).fill(fill));
const [{ publicKey: a, privateKeyPem }, { publicKey: b }] = await Promise.all([keyOf(1), keyOf(2)]);

it.each([
  ['a key', a, [a]],
  ['a file with its line end and a byte order mark', `\uFEFF${a}\r\n`, [a]],
  ['a PEM', publicKeyToPem(a), [a]],
  ['a list', [a, `${b}\n`], [a, b]],
  ['a file with several, each once', `${a}\n${publicKeyToPem(b)}${a}\n`, [a, b]],
])('reads %s', (_, given, keys) => {
  expect(readVendorKeys(given)).toEqual(keys);
});

it.each([
  ['nothing', '', 'got none'],
  ['an empty list', [], 'got none'],
  ['the name of a file', 'keys/vendor.pub', '"keys/vendor.pub" is a file name'],
  ['the name of a file under Windows', 'C:\\keys\\vendor.pub', 'is a file name'],
  ['a word', 'vendor', 'expected "ed25519:'],
  ['a key that was cut short', a.slice(0, -1), 'expected'],
  ['a key with the full stop of a sentence', `${a}.`, 'expected "ed25519:'],
  ['a key and something else', [a, 'vendor.pub'], 'is a file name'],
  ['a PEM without its end', publicKeyToPem(a).slice(0, -30), 'a block without its end'],
  ['a file that was not read as text', Buffer.from(a), 'a value of type object'],
])('refuses %s', (_, given, problem) => {
  const attempt = () => readVendorKeys(given as string);
  expect(attempt).toThrow(expect.objectContaining({ code: 'KEY_INVALID' }));
  expect(attempt).toThrow(problem);
});

it.each([
  ['whole', privateKeyPem],
  ['in part', privateKeyPem.split('\n')[1]],
])('shows nothing of a private key that was given instead, %s', (_, given = '') => {
  expect(() => readVendorKeys(given)).toThrow(/^(?!.*MC4CAQ).*not usable|got "BEGIN PRIVATE KEY"/s);
});
