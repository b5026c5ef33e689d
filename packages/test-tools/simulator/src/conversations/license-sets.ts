import { type Feature, keyPair, type NamedServer, signFor } from '../cluster/cluster-license.ts';

/** License files that are loaded together, and whether a client may accept them. */
export interface LicenseSet {
  readonly name: string;
  readonly isValid: boolean;
  readonly files: readonly string[];
}

/** The feature of the first file of each set. */
export const lendable: Feature = {
  name: 'compare',
  version: '12.0',
  count: 3,
  vendorData: 'tier={gold} "größe" \\',
  borrow: { longestSeconds: 604_800, countMax: 4 },
};

/** A license, each time with another second file. In the first set, that adds two seats and the feature `merge`. */
export async function licenseSets(servers: readonly NamedServer[]): Promise<readonly LicenseSet[]> {
  const stranger = await keyPair(92);
  const first = await signFor(servers, { features: [lendable] });
  const merge = { name: 'merge', version: '12.0', count: 1 };
  const addOn = { id: 'add-on', features: [{ ...lendable, version: '12', count: 2 }, merge] };
  const otherTerms = { id: 'other', features: [{ ...lendable, leaseSeconds: 600 }] };
  const seconds = [
    ['with a license and an add-on', true, await signFor(servers, addOn)],
    ['with a license and its successor', true, await signFor(servers, { ...otherTerms, supersedes: ['license-1'] })],
    ['with one license twice', false, first],
    ['with an add-on that another key has signed', false, await signFor(servers, { ...addOn, signedBy: stranger })],
    ['with an add-on for other servers', false, await signFor(servers, { ...addOn, keys: { 3: stranger.publicKey } })],
    ['with an add-on whose terms differ', false, await signFor(servers, otherTerms)],
  ] as const;
  return seconds.map(([name, isValid, second]) => ({ name, isValid, files: [first, second] }));
}
