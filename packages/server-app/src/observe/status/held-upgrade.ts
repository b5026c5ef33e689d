import { holderFieldsVersion, oldestReleaseFor } from '@lic/core/internal/ledger';
import { type Notice, notice } from '@lic/protocol';
import type { ServerFacts } from '../../cluster/replica/server-facts.ts';

/** The new features that refuse no request while they wait, so that only this notice reports them. */
const waitingText =
  "Until it is final, the labels of requests are not recorded, user names are case-sensitive by default, and checkouts don't wait for `max` rules.";

/** The notice for servers that hold back a newer ledger version than the active one. */
export function heldUpgradeNotices(
  activeVersion: number,
  servers: readonly Pick<ServerFacts, 'upgradeHold'>[],
): readonly Notice[] {
  const heldVersion = Math.max(0, ...servers.map(({ upgradeHold }) => upgradeHold?.supportedVersion ?? 0));
  const release = oldestReleaseFor(activeVersion);
  if (heldVersion <= activeVersion || release === undefined) return [];
  const text = `The upgrade from ledger version ${activeVersion} to ${heldVersion} is on hold, so the servers can still be rolled back to lic ${release}.`;
  const isWaiting = activeVersion < holderFieldsVersion && holderFieldsVersion <= heldVersion;
  return [notice('UPGRADE_HELD', isWaiting ? `${text} ${waitingText}` : text)];
}
