import { writeFileSync } from 'node:fs';
import { signLicense } from '@lic/core';
import { vendor } from '@lic/support/fake-server';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { expect, it } from 'vitest';
import { seatClient, seatClientOptions } from './seat-client.ts';

it('commands take a license file with --local-licenses, and --trial only if nothing is named', async () => {
  await using directory = await TemporaryDirectory.make();
  const path = directory.at('a.lic');
  const terms = {
    vendor: 'acme',
    licensee: 'Ann',
    servers: [],
    features: [{ name: 'compare', version: '1.0', count: 1 }],
  };
  writeFileSync(
    path,
    await signLicense({ terms, id: 'A', issuedAt: '2020-01-01T00:00:00Z', privateKeyPem: vendor.privateKeyPem }),
  );
  const common = { vendorKey: vendor.publicKey, licenseStore: directory.at('store'), trial: path };
  const sourceWith = async (options: object) => {
    await using client = await seatClient({ ...common, ...options });
    return (await client.checkout('compare')).source;
  };
  expect(await sourceWith({})).toEqual({ kind: 'trial' });
  expect(await sourceWith({ servers: path, localLicenses: true })).toEqual({ kind: 'file', path });
  await expect(sourceWith({ servers: path })).rejects.toMatchObject({ code: 'LOCAL_LICENSES_DISABLED' });
  expect(await seatClientOptions({ ...common, servers: 'tls://lic1:7411' })).not.toHaveProperty('trial');
});
