import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { createClient } from '@lic/client/node';
import { ed25519Scheme, type LicenseFeature, signLicense, type Terms } from '@lic/core';
import { errorCode } from '@lic/interfaces';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tcp } from '@lic/transport-tcp';
import { onTestFinished, vi } from 'vitest';

export const vendor = await ed25519Scheme.generate();

type Changes = Partial<Terms> & { readonly issuedAt?: string; readonly privateKeyPem?: string };

/** A local license of acme, by default for one seat of `cad`. */
export function sign(id: string, feature: Partial<LicenseFeature> = {}, changes: Changes = {}): Promise<string> {
  const { issuedAt = '2020-01-01T00:00:00Z', privateKeyPem = vendor.privateKeyPem, ...more } = changes;
  const features = [{ name: 'cad', version: '1.0', count: 1, ...feature }];
  const terms = { vendor: 'acme', licensee: 'Müller', servers: [], features, ...more };
  return signLicense({ terms, id, issuedAt, privateKeyPem });
}

/** Gives this process an empty home and no settings, for the running test. */
export async function desktop() {
  const home = await TemporaryDirectory.make();
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await home[Symbol.asyncDispose]();
  });
  vi.stubEnv('HOME', home.path);
  for (const name of ['XDG_CONFIG_HOME', 'XDG_STATE_HOME', 'LIC_SERVERS', 'ACME_LICENSE_SERVERS']) vi.stubEnv(name, '');
  const open = (options: object = {}) =>
    createClient({ vendor: 'acme', vendorKey: vendor.publicKey, transports: [tcp()], localLicenses: true, ...options });
  return {
    home,
    open,
    /** Writes a file below the home, and returns its path. */
    write(name: string, content: string | Uint8Array): string {
      mkdirSync(dirname(home.at(name)), { recursive: true });
      writeFileSync(home.at(name), content);
      return home.at(name);
    },
    /** Runs a product once. Resolves to the id of its seat's license, or to the error's code. */
    async start(options: object = {}): Promise<string | undefined> {
      await using client = open(options);
      return await client.checkout('cad', { failFast: true }).then(({ licenseId }) => licenseId, errorCode);
    },
  };
}
