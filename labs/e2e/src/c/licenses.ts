import { type LicenseFeature, signLicense, type Terms } from '@lic/core';
import { vendor } from '@lic/support/fake-server';
import { inRepository } from '@lic/support/repository';

/** Two seats of `solve` for 30 days, from the vendor of the shared vectors. It is a file so that ctest needs no Node. */
export const trial = {
  path: inRepository('clients/c/tests/trial.lic'),
  vendorKey: 'ed25519:iojj3XQJ8ZX9UtstPLpdcspnCb8dlBIb83SIAbQPb1w',
} as const;

/** A license of the fake servers' vendor for one seat of `one`, without servers. */
export function singleSeat(
  feature: Partial<LicenseFeature>,
  more: Partial<Terms> = {},
  issuedAt = '2020-01-01T00:00:00Z',
): Promise<string> {
  const features = [{ name: 'one', version: '1.0', count: 1, ...feature }];
  const terms = { vendor: 'acme', licensee: 'Ann', servers: [], features, ...more };
  return signLicense({ terms, id: 'ONE', issuedAt, privateKeyPem: vendor.privateKeyPem });
}
