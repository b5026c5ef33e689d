import { expect, it } from 'vitest';
import { decodePem, encodePem } from './pem.ts';

const der = Uint8Array.of(1, 2, 3);

it.each([
  [
    'a private key, with a warning',
    encodePem('ENCRYPTED PRIVATE KEY', der),
    '"BEGIN ENCRYPTED PRIVATE KEY" (keep it secret and use the public key: vendor.pub)',
  ],
  ['a file that was not read as text', Buffer.from(encodePem('PUBLIC KEY', der)), 'a value of type object'],
])('in place of a public key, refuses %s', (_, pem, got) => {
  expect(() => decodePem('PUBLIC KEY', pem as string)).toThrow(
    expect.objectContaining({ code: 'KEY_INVALID', details: { expected: 'PUBLIC KEY', got } }),
  );
});
