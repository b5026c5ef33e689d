import { writeFile } from 'node:fs/promises';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect } from 'vitest';
import { lic } from './lic.ts';

/** A directory with everything that one server needs. The server listens on free ports. */
export async function serverDirectory() {
  const directory = await TemporaryDirectory.make();
  await lic('keygen', '-o', directory.at('vendor'));
  const { key } = JSON.parse((await lic('identity', '-o', directory.path, '--json')).stdout) as { key: string };
  const server = { rank: 1, name: 'only', address: 'tls://localhost:1', key };
  const features = [{ name: 'cad', version: '1.0', count: 5 }];
  await writeFile(
    directory.at('terms.json'),
    JSON.stringify({ vendor: 'v', licensee: 'l', servers: [server], features }),
  );
  const signed = await lic(
    'sign',
    directory.at('terms.json'),
    '-k',
    directory.at('vendor', 'vendor.key'),
    '-o',
    directory.at('a.lic'),
  );
  expect(signed.code).toBe(0);
  const configure = (logLevel: string, more = {}) =>
    writeFile(
      directory.at('lic.json'),
      JSON.stringify({
        ...{ license: 'a.lic', vendorKey: 'vendor/vendor.pub', identity: 'identity.key', data: 'data' },
        ...{ listen: ['tls://127.0.0.1:0', 'wss://127.0.0.1:0'], logLevel, ...more },
      }),
    );
  await configure('info');
  return { directory, configure };
}
