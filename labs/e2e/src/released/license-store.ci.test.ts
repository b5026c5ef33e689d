import { readFileSync, writeFileSync } from 'node:fs';
import { createClient } from '@lic/client/node';
import { sha256Hex, signLicense } from '@lic/core';
import { dayMs } from '@lic/interfaces/internal';
import { vendor } from '@lic/support/fake-server';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { tls } from '@lic/transport-tcp';
import { expect, it } from 'vitest';
import { describeStoreSharingReleases } from './each-release.ts';

const { publicKey: vendorKey, privateKeyPem } = vendor;
const features = [{ name: 'compare', version: '12.0', count: 2, days: 30 }];
const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features };
const text = await signLicense({ terms, id: 'T-1', issuedAt: '2020-01-01T00:00:00Z', privateKeyPem });

const openNew = (licenseStore: string) => createClient({ vendorKey, transports: [tls()], trial: text, licenseStore });

describeStoreSharingReleases((released, { version }) => {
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

  // Later releases read the records of other languages themselves.
  if (version !== '0.3.0') return;

  it("keeps another language's record, and learns its first use from the next new client", async () => {
    await using directory = await TemporaryDirectory.make();
    const [path, firstUseMs] = [directory.at('store'), Date.now() - 10 * dayMs];
    const json = JSON.stringify({
      'shared:acme T-1': { firstUseMs, markMs: firstUseMs, floorMs: firstUseMs, holders: {} },
    });
    writeFileSync(path, `lic-license-store 1 ${sha256Hex(json)}\n${json}`);
    await using old = await openOld(path);
    expect(readFileSync(path, 'utf8')).toContain(json.slice(1, -1));
    await using client = openNew(path);
    for (const one of [client, old])
      expect((await one.checkout('compare')).expiresAt).toEqual(new Date(firstUseMs + 30 * dayMs));
  });
});
