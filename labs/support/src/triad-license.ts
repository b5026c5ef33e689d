import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ed25519Scheme, parseTerms, signLicense } from '@lic/core';

/** A server of a license, before it has a key. */
export interface LicensedServer {
  readonly rank: number;
  readonly name: string;
  readonly address: string;
}

/** Generates all keys, signs a license, and writes these files where `lic triad` would. Returns the vendor's key. */
export async function writeTriadLicense(
  directory: string,
  servers: readonly LicensedServer[],
  features: readonly object[],
  vendorScheme: typeof ed25519Scheme = ed25519Scheme,
): Promise<string> {
  const generateKey = async (owner: string, file: string, scheme = ed25519Scheme) => {
    const pair = await scheme.generate();
    await mkdir(join(directory, owner), { recursive: true, mode: 0o700 });
    await writeFile(join(directory, owner, file), pair.privateKeyPem, { mode: 0o600 });
    return pair;
  };
  const { publicKey, privateKeyPem } = await generateKey('vendor', 'vendor.key', vendorScheme);
  await writeFile(join(directory, 'vendor', 'vendor.pub'), `${publicKey}\n`);
  const withKeys = await Promise.all(
    servers.map(async (server) => ({ ...server, key: (await generateKey(server.name, 'identity.key')).publicKey })),
  );
  const terms = parseTerms({ vendor: 'acme', licensee: 'Test', servers: withKeys, features });
  const issuedAt = `${new Date().toISOString().slice(0, 19)}Z`;
  const license = await signLicense({ terms, privateKeyPem, id: 'lic-test', issuedAt });
  for (const owner of ['.', ...servers.map(({ name }) => name)])
    await writeFile(join(directory, owner, 'license.json'), license);
  return publicKey;
}
