import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type LicenseFeature, signLicense } from '@lic/core';
import { vendor } from '@lic/support/fake-server';
import { expectEqual, expectError, expectFields, expectThat } from '../runner/expectations.ts';
import type { Scenario } from '../runner/scenario.ts';

/** An edition of one license, whose id is no valid file name. Its `vendorData` is the year of its issue. */
function edition(year: string, feature: Partial<LicenseFeature> = {}, name = 'acme'): Promise<string> {
  const features = [{ name: 'compare', version: '12.0', count: 2, vendorData: year, ...feature }];
  const terms = { vendor: name, licensee: 'Ann', servers: [], features };
  return signLicense({ terms, id: 'A/1 ö', issuedAt: `${year}-01-01T00:00:00Z`, privateKeyPem: vendor.privateKeyPem });
}

/** The rules of docs/reference/local-licenses.md, The license directories. */
export const installingScenarios: readonly Scenario[] = [
  {
    name: 'install: only a valid license of the vendor is saved, and no older edition replaces it',
    isSlow: true,
    async play(player) {
      const home = await player.file('home');
      const driver = player.startDriver({ XDG_CONFIG_HOME: home });
      const options = { driver, localLicenses: true, licenseStore: join(home, 'store') };
      const product = await player.open({ vendorKeys: [vendor.publicKey] }, options);
      const path = join(home, 'acme/licenses/installed-A%2F1%20%C3%B6.lic');
      await expectError(product.install(await edition('2020', { expiresAt: '2020-12-31' })), 'EXPIRED');
      await expectError(product.install(await edition('2020', {}, 'globex')), 'LICENSE_SIGNATURE');
      expectThat(!existsSync(path), 'A refused license was saved.');

      for (const year of ['2021', '2020']) expectEqual('the path', await product.install(await edition(year)), path);
      const seat = await product.checkout('compare');
      expectFields('the seat', seat.facts, { sourcePath: path, vendorData: '2021' });
      await product.install(await edition('2022'));
      expectFields("the renewal's seat", (await product.checkout('compare')).facts, { vendorData: '2022' });
      await expectError(product.checkout('compare'), 'NO_SEATS');
      await seat.expectKept();
    },
  },
];
