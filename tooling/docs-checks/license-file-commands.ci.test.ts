import { generateKeyPairSync } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keyIdOf, licenseHash, parseLicense, publicKeyFromPem, signLicense } from '@lic/core';
import { execFileSync, spawnSync } from '@lic/support/children';
import { describe, expect, it } from 'vitest';
import { inTemporaryDirectory } from '../release/files.mjs';
import { root } from '../workspace/process.mjs';

const page = readFileSync(join(root, 'docs/reference/license-file.md'), 'utf8');

/** The contents of the page's code blocks in a language. */
const blocks = (language: string): readonly string[] =>
  [...page.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\`\`\``, 'gs'))].map(([, code = '']) => code);

const [example = ''] = blocks('json');
const [exampleKey = ''] = blocks('text');
const [extract = '', keyId = '', withEd25519 = '', withRsa = '', hash = ''] = blocks('sh');

const tools = ['bash', 'jq', 'basenc', 'xxd', 'sha256sum', 'openssl'];
const missing = tools.filter((tool) => spawnSync(tool, ['--version']).error !== undefined);

const run = (license: string, key: string, ...commands: readonly string[]): Promise<string> =>
  inTemporaryDirectory(async (cwd) => {
    writeFileSync(join(cwd, 'acme.lic'), license);
    const script = ['set -euo pipefail', ...commands].join('\n');
    return execFileSync('bash', ['-c', script], { cwd, encoding: 'utf8', env: { ...process.env, KEY: key } });
  });

describe.skipIf(missing.length > 0)(
  `the commands in docs/reference/license-file.md (needs ${tools.join(', ')})`,
  () => {
    it('verify the example, and refuse a changed one', async () => {
      const key = exampleKey.trim();
      expect(await run(example, key, extract, withEd25519)).toContain('Signature Verified Successfully');
      expect(await run(example, key, keyId)).toBe(`${JSON.parse(example).signature.keyId}\n`);
      expect(await run(example, key, hash)).toBe(`${licenseHash(parseLicense(example))}  -\n`);
      await expect(run(example.replace('"count": 25', '"count": 26'), key, extract, withEd25519)).rejects.toThrow();
    });

    it.each([2048, 3072])('verify a license signed with an RSA key of %d bits', async (modulusLength) => {
      const pair = generateKeyPairSync('rsa', { modulusLength });
      const privateKeyPem = pair.privateKey.export({ format: 'pem', type: 'pkcs8' }) as string;
      const key = publicKeyFromPem(pair.publicKey.export({ format: 'pem', type: 'spki' }) as string);
      const { lic: _, id, issuedAt, signature: __, ...terms } = JSON.parse(example);
      const license = await signLicense({ terms, id, issuedAt, privateKeyPem });
      expect(await run(license, key, extract, withRsa)).toContain('Verified OK');
      expect(await run(license, key, keyId)).toBe(`${keyIdOf(key)}\n`);
    });
  },
);
