// Where the data of a new ledger comes from, and which machine makes sure that the site does not lose it.
import { endpointOf } from '@lic/core/internal';
import type { Acceptance, InstalledServer, Member, Situation } from './facts.ts';
import { keysOf, ledgerStart } from './lineage.ts';

/** What a server's data directory begins from. `ownData` is that of this machine's single server. */
export type DataSource = 'nothing' | 'backup' | 'ownData';

/** The single server that the last file replaces, if it does. */
export function replacedSingle(acceptance: Acceptance): Member | undefined {
  const [single, ...others] = acceptance.earlier.at(-1) ?? [];
  const isNewLedger = ledgerStart(acceptance) === acceptance.earlier.length;
  return isNewLedger && others.length === 0 ? single : undefined;
}

/** This machine's server, if it is still configured as the single server that the last file replaces. */
export function ownSingleServer({ own, acceptance }: Situation): InstalledServer | undefined {
  const isSingle = own !== undefined && keysOf(own.license.servers).join() === replacedSingle(acceptance)?.key;
  return isSingle ? own : undefined;
}

/** Whether a single server has data that can be read while it is stopped. etcd has it even if the data directory is empty. */
export function hasDataToCarry({ logPlace, hasLedger }: InstalledServer): boolean {
  return logPlace === 'etcd' || (logPlace === 'disk' && hasLedger);
}

/** A single server's own data is at least as new as any backup. That of a copy, which has got another key, may not be. */
export function dataSourceOf(situation: Situation): DataSource {
  const { own, machine, acceptance, key } = situation;
  if (own?.hasSavedData === true) return 'ownData';
  const single = ownSingleServer(situation);
  const hasData = single !== undefined && hasDataToCarry(single);
  if (hasData && (replacedSingle(acceptance)?.key === key || !machine.hasBackup)) return 'ownData';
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
