import { oldestReleaseFor } from '@lic/core/internal/ledger';
import type { UpgradeHoldParts } from '../../cluster/members/upgrade-hold.ts';
import type { RejoinTarget } from './rejoin-target.ts';

/** Warns if a rejoin limits how far `server` can be rolled back. */
export function rejoinRollbackWarning(
  { options, ledger }: UpgradeHoldParts,
  server: string,
  { ledgerVersion: joinedVersion, server: { name: join } }: RejoinTarget,
): string | undefined {
  const ownVersion = ledger.summary().ledgerVersion;
  // A server that has started without a quorum or a snapshot has applied nothing, so it does not know its version.
  const mayRise = ownVersion === 0 ? options.holdUpgrade === true : ownVersion < joinedVersion;
  if (!mayRise) return undefined;
  const release = oldestReleaseFor(joinedVersion) ?? `the one on ${join}`;
  return `The instance of ${join} uses ledger version ${joinedVersion}. After the rejoin, ${server} can't be rolled back to a release older than ${release}.`;
}
