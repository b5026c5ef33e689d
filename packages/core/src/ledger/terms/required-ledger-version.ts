import type { License, LicenseFeature } from '../../license/license.ts';
import type { InstallCommand } from '../commands/commands.ts';
import { hasLongLicenses } from '../commands/version-gates.ts';
import { earlyReturnsVersion, ledgerVersions, termsVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';

type Texts = Pick<InstallCommand, 'license' | 'others'>;

/**
 * The feature fields that every ledger version allows. Servers from before {@link termsVersion} refuse a license with
 * others.
 */
const firstTerms: ReadonlySet<string> = new Set([
  'name',
  'version',
  'count',
  'startsAt',
  'expiresAt',
  'leaseSeconds',
  'reclaim',
] satisfies (keyof LicenseFeature)[]);

/** The lowest ledger version whose rules are enough for these licenses. */
export function versionNeededBy(texts: Texts, licenses: readonly License[]): number {
  // Nothing is borrowed from a license without servers, so its stored ledger keeps its version.
  if (licenses.some((license) => license.servers.length > 0 && limitsReturns(license))) return earlyReturnsVersion;
  const isSmall = licenses.length === 1 && !hasLongLicenses(texts) && licenses.every(hasFirstTermsOnly);
  return isSmall ? ledgerVersions.min : termsVersion;
}

function hasFirstTermsOnly({ supersedes, features }: License): boolean {
  return (
    supersedes === undefined &&
    features.length <= ledgerLimits.smallLicenseFeaturesMax &&
    features.every((feature) => Object.keys(feature).every((term) => firstTerms.has(term)))
  );
}

/** Whether some feature forbids or limits early returns of borrowed seats. */
function limitsReturns({ features }: License): boolean {
  return features.some(({ borrow }) => borrow?.returnsMax !== undefined);
}
