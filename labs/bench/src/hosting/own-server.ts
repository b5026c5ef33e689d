import { writeFile } from 'node:fs/promises';
import { freeBasePort } from '@lic/support/free-ports';
import { LicProcess } from '@lic/support/lic-process';
import type { TemporaryDirectory } from '@lic/support/temporary-directory';
import { writeTriadLicense } from '@lic/support/triad-license';

/** A customer's own single server. It may not listen yet. */
interface OwnServer extends AsyncDisposable {
  readonly servers: readonly string[];
  readonly vendorKey: string;
}

/** Starts `lic serve` with TLS and the default settings, for a license that names only this server. */
export async function startOwnServer(directory: TemporaryDirectory, features: readonly object[]): Promise<OwnServer> {
  const address = `tls://127.0.0.1:${await freeBasePort()}`;
  const vendorKey = await writeTriadLicense(directory.at('own'), [{ rank: 1, name: 'single', address }], features);
  const config = directory.at('own', 'single', 'config.yaml');
  const files = { license: 'license.json', vendorKey: '../vendor/vendor.pub', identity: 'identity.key', data: 'data' };
  await writeFile(config, JSON.stringify({ ...files, listen: [address] }));
  const server = new LicProcess('serve', '-c', config, '--new');
  return { servers: [address], vendorKey, [Symbol.asyncDispose]: () => server[Symbol.asyncDispose]() };
}
