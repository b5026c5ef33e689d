import { oldestReleaseFor } from '@lic/core/internal';
import type { UpgradeHoldParts } from '../../cluster/members/upgrade-hold.ts';
import type { RejoinTarget } from './rejoin-target.ts';

/** The first release that can read the directory record of a server that is rejoining, and its ledger version. */
const firstWithRejoins = { release: '1.0.0', ledgerVersion: 15 } as const;

/** Warns if a rejoin limits how far `server` can be rolled back, permanently or until it has caught up. */
export function rejoinRollbackWarning(
  { options, ledger }: UpgradeHoldParts,
  server: string,
  { ledgerVersion: joinedVersion, server: { name: join } }: RejoinTarget,
): string | undefined {
  const isHeld = options.holdUpgrade === true;
  const ownVersion = ledger.summary().ledgerVersion;
  // A server that has started without a quorum or a snapshot has applied nothing, so it does not know its version.
  const mayBeBelow = (version: number): boolean => (ownVersion === 0 ? isHeld : ownVersion < version);
  const untilCaughtUp = `Until ${server} has caught up and votes again, it can't be rolled back to a release older than ${firstWithRejoins.release}.`;

  if (joinedVersion === undefined) {
    if (!mayBeBelow(firstWithRejoins.ledgerVersion)) return undefined;
    return `${join} does not report its ledger version. After the rejoin, you may be unable to roll ${server} back to a release older than the one on ${join}. ${untilCaughtUp}`;
  }
  const warnings: string[] = [];
  if (mayBeBelow(joinedVersion)) {
    const release = oldestReleaseFor(joinedVersion) ?? `the one on ${join}`;
    warnings.push(
      `The instance of ${join} uses ledger version ${joinedVersion}. After the rejoin, ${server} can't be rolled back to a release older than ${release}.`,
    );
  }
  if (joinedVersion < firstWithRejoins.ledgerVersion) warnings.push(untilCaughtUp);
  return warnings.length === 0 ? undefined : warnings.join(' ');
}
