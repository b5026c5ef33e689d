// Where the data of a new ledger comes from, and which machine makes sure that the site does not lose it.
import { endpointOf } from '@lic/core/internal';
import type { Acceptance, Member, Situation } from './facts.ts';
import type { DataSource } from './install-steps.ts';
import { keysOf, ledgerStart } from './lineage.ts';

/** The single server that the last file replaces, if it does. */
export function replacedSingle(acceptance: Acceptance): Member | undefined {
  const [single, ...others] = acceptance.earlier.at(-1) ?? [];
  const isNewLedger = ledgerStart(acceptance) === acceptance.earlier.length;
  return isNewLedger && others.length === 0 ? single : undefined;
}

/** A single server's own data is at least as new as any backup. That of a copy, which has got another key, may not be. */
export function dataSourceOf({ own, machine, acceptance, key }: Situation): DataSource {
  if (own?.hasSavedData === true) return 'ownData';
  const single = replacedSingle(acceptance);
  const isSingle = single !== undefined && keysOf(own?.license.servers ?? []).join() === single.key;
  const hasData = isSingle && own?.hasLedger === true && own.hasLocalLog;
  if (hasData && (single.key === key || !machine.hasBackup)) return 'ownData';
  return machine.hasBackup ? 'backup' : 'nothing';
}

/** The server of the last file that is on the machine of the single server from which the triad grows. */
export function oldMachineIn(acceptance: Acceptance): Member | undefined {
  const { servers } = acceptance;
  const single = replacedSingle(acceptance);
  if (single === undefined || servers.length === 1) return undefined;
  return (
    servers.find(({ key }) => key === single.key) ??
    servers.find(({ address }) => endpointOf(address) === endpointOf(single.address))
  );
}

/** The order in which the machines get their turn to restore: the old machine has the newest data, then by rank. */
export function restoringOrder(acceptance: Acceptance): readonly Member[] {
  const old = oldMachineIn(acceptance);
  return old === undefined ? acceptance.servers : [old, ...acceptance.servers.filter((one) => one !== old)];
}

/**
 * Whether this machine keeps the site from forming an empty ledger, which needs all its servers. That is the old machine
 * of a growing site. Otherwise it is the last in {@link restoringOrder}, for which no machine with a backup waits.
 */
export function guardsData({ acceptance, key }: Situation): boolean {
  return (oldMachineIn(acceptance) ?? acceptance.servers.at(-1))?.key === key;
}
