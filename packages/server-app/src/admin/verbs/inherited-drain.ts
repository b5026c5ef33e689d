import type { License } from '@lic/core';
import { serverChanges } from '@lic/core/internal';
import { inheritedDrainVersion } from '@lic/core/internal/ledger';

/** The remark on a license that replaces a drained server. It says whether the ledger drains the successor too. */
export function inheritedDrain(
  current: License,
  next: License,
  { drained, ledgerVersion }: { readonly drained: readonly string[]; readonly ledgerVersion: number },
): string[] {
  const { added, removed } = serverChanges(current, next);
  const isExchange = added.length === 1 && removed.length === 1;
  if (!isExchange || !removed.some((key) => drained.includes(key))) return [];
  return next.servers
    .filter(({ key }) => added.includes(key))
    .map(({ name }) =>
      ledgerVersion >= inheritedDrainVersion
        ? `${name} replaces a drained server, so it is drained too until you run \`lic undrain ${name}\`.`
        : `${name} replaces a drained server, but does not inherit the drain, because the upgrade is not final. To drain it, run \`lic drain ${name}\` after this change.`,
    );
}
