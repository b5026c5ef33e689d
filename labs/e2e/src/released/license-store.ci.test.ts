import { createClient } from '@lic/client/node';
import { signLicense } from '@lic/core';
import { vendor } from '@lic/support/fake-server';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { describePreviousRelease } from './previous-release.ts';

const { publicKey: vendorKey, privateKeyPem } = vendor;
const features = [{ name: 'compare', version: '12.0', count: 2, days: 30 }];
const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features };
const text = await signLicense({ terms, id: 'T-1', issuedAt: '2020-01-01T00:00:00Z', privateKeyPem });

const openNew = (licenseStore: string) => createClient({ vendorKey, transports: [tls()], trial: text, licenseStore });

describePreviousRelease((released) => {
  function openOld(path: string) {
    const { openLicense, fileLicenseStore } = released().library;
    return openLicense({ text, vendorKey, store: fileLicenseStore(path) });
  }

  it.for([
    ['the release', openOld, openNew],
    ['the new product', openNew, openOld],
  ] as const)('shares a trial with a new product, if %s has started it', async ([, openFirst, openSecond]) => {
    await using directory = await TemporaryDirectory.make();
    await using first = await openFirst(directory.at('store'));
    const grant = await first.checkout('compare');
    await using second = await openSecond(directory.at('store'));
    const other = await second.checkout('compare');
    expect(other.expiresAt).toEqual(grant.expiresAt);
    for (const one of [first, second])
      await expect(one.checkout('compare')).rejects.toMatchObject({ code: 'NO_SEATS' });
    await grant.checkin();
    await second.checkout('compare');
    expect(other.holds).toBe(true);
  });
});
