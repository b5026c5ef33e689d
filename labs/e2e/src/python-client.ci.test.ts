import { generateKeyPairSync } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { canonicalize, ed25519Scheme, rsaPssScheme } from '@lic/core';
import { licenseSchema } from '@lic/core/internal';
import { spawnSync } from '@lic/support/children';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import * as z from 'zod';

const directory = fileURLToPath(new URL('../../../clients/python', import.meta.url));
const hasPython = spawnSync('python3', ['-c', 'import sys; sys.exit(sys.version_info < (3, 9))']).status === 0;

/** Evaluates a Python expression for each case, which is bound to `one`. */
function inPython(expression: string, cases: readonly unknown[]): unknown {
  const program = `import json, sys
from lic_client._encoding import canonical
from lic_client._licenses import KNOWN_KEYS
from lic_client._trust import public_key
print(json.dumps([${expression} for one in json.load(sys.stdin.buffer)]))`;
  const { stdout, stderr } = spawnSync('python3', ['-c', program], {
    cwd: directory,
    input: JSON.stringify(cases),
    encoding: 'utf8',
  });
  expect(stderr).toBe('');
  return JSON.parse(stdout);
}

/** The sorted keys of each object in a license, by the field that it is in. */
function keysIn(schema: z.core.JSONSchema.JSONSchema, field = ''): [string, string[]][] {
  if (schema.items !== undefined) return keysIn(schema.items as z.core.JSONSchema.JSONSchema, field);
  const fields = Object.entries(schema.properties ?? {}) as [string, z.core.JSONSchema.JSONSchema][];
  if (fields.length === 0) return [];
  return [[field, fields.map(([key]) => key).sort()], ...fields.flatMap(([key, inner]) => keysIn(inner, key))];
}

describe.skipIf(!hasPython)(`a client in Python${hasPython ? '' : ' (needs python3, 3.9 or later)'}`, () => {
  it('passes its own tests: scenarios, vectors, fake servers and host programs', { timeout: 480_000 }, () => {
    const { status, stderr } = spawnSync('python3', ['-m', 'unittest'], {
      cwd: directory,
      // Otherwise each run has another order of sets.
      env: { ...process.env, PYTHONHASHSEED: '1' },
      encoding: 'utf8',
    });
    expect(status, stderr).toBe(0);
    expect(stderr).toMatch(/Ran [1-9]\d* tests/);
  });

  it('knows the same terms of a license as the servers', () => {
    const keys = keysIn(z.toJSONSchema(licenseSchema, { io: 'input' }));
    const known = inPython('{field: sorted(keys.split()) for field, keys in KNOWN_KEYS.items()}', [null]);
    expect(known).toEqual([Object.fromEntries(keys)]);
  });

  it('makes the same canonical form as the servers', () => {
    const values = fc.sample(
      fc.oneof(fc.jsonValue({ maxDepth: 2, stringUnit: 'binary-ascii' }), fc.double({ noNaN: true })),
      { numRuns: 300, seed: 1 },
    );
    const texts = [
      ...values.map((value) => JSON.stringify(value)),
      '[1.0,-0.0,1e20,1e21,1e-6,1e-7]',
      '{"\ufb33":1,"😀":2}',
    ];
    expect(inPython('canonical(json.loads(one))', texts)).toEqual(texts.map((text) => canonicalize(JSON.parse(text))));
  });

  it.each([
    ['Ed25519', ed25519Scheme, () => generateKeyPairSync('ed25519')],
    ['RSA with 2048 bits', rsaPssScheme, () => generateKeyPairSync('rsa', { modulusLength: 2048 })],
    ['RSA with 2050 bits', rsaPssScheme, () => generateKeyPairSync('rsa', { modulusLength: 2050 })],
  ])('accepts a signature of %s, and refuses a changed signature', async (_, scheme, generate) => {
    const pem = generate().privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    const signature = [...(await scheme.sign(pem, Buffer.from('terms')))];
    const flipped = [0, 31, 32, signature.length - 1].map((at) =>
      signature.map((byte, index) => (index === at ? byte ^ 1 : byte)),
    );
    const wrong = [
      ['other terms', signature],
      ...[...flipped, [], [0, ...signature], [...signature, 0]].map((one) => ['terms', one]),
    ];
    const verifies = `public_key("${await scheme.publicKeyOf(pem)}").verifies(one[0].encode(), bytes(one[1]))`;
    expect(inPython(verifies, [['terms', signature], ...wrong])).toEqual([true, ...wrong.map(() => false)]);
  });
});
