import { hostIn } from '@lic/common/src/config/address.ts';
import { endpointOf } from '@lic/core/internal';
import { dataSourceOf, guardsData, oldMachineIn, ownSingleServer, restoringOrder } from './data-source.ts';
import type { Acceptance, Member, Situation } from './facts.ts';
import { install, stopEmptyServer } from './install-steps.ts';
import { keysOf, ledgerStart } from './lineage.ts';
import { advise, type Step } from './steps.ts';

/** Why this machine does not start its server now, or else `start`. */
type Verdict =
  /** Old servers would grant the same seats as the new ledger. */
  | { readonly kind: 'oldServersRun'; readonly addresses: readonly string[] }
  /** This machine's server has a ledger that can go on, but has not answered yet. */
  | { readonly kind: 'keepsLedger' }
  /** A triad forms only if all its servers have the same file. */
  | { readonly kind: 'othersHaveEarlierFile'; readonly addresses: readonly string[] }
  /** The vendor will issue another file when these machines ask. */
  | { readonly kind: 'fileWillChange'; readonly addresses: readonly string[] }
  /** Several machines may have the backup, and only one may restore it. So they start in a fixed order. */
  | { readonly kind: 'anotherStartsFirst' }
  /** A server that does not answer may have data, and continue at any moment. */
  | { readonly kind: 'serversStalled'; readonly addresses: readonly string[] }
  /** The single server's data is in a plug-in engine, which neither `--backup` nor `--yes` can replace. */
  | { readonly kind: 'logInPlugIn' }
  /** With this server, a ledger would form without the data of the old one. */
  | { readonly kind: 'lossUnconfirmed' }
  | { readonly kind: 'alreadyStarted' }
  | { readonly kind: 'start' };

/** No ledger goes on. The servers of the last file form a triad, or one of them restores the backup. */
export function planNewLedger(situation: Situation): Step[] {
  const { acceptance } = situation;
  const verdict = decideStart(situation);
  const warnings = warningsOfLoss(situation);
  // A machine stops its outdated server before it waits for others, so that no two machines wait for each other.
  const stop = stopOutdatedServer(situation);
  const askForOthers = adviceOnSilentPeers(situation);

  switch (verdict.kind) {
    case 'oldServersRun':
      return [advise({ kind: 'stopOldServers', addresses: verdict.addresses })];
    case 'keepsLedger':
      return warnings;
    case 'othersHaveEarlierFile':
      return [...stop, advise({ kind: 'repeatSetup', on: verdict.addresses })];
    case 'fileWillChange':
      return [...stop, ...warnings, advise({ kind: 'setUpOthers', addresses: verdict.addresses })];
    case 'anotherStartsFirst':
      return [...warnings, ...stop, ...askForOthers];
    case 'serversStalled':
      return [advise({ kind: 'stalledServers', addresses: verdict.addresses })];
    case 'logInPlugIn':
      return [...stop, advise({ kind: 'leavePlugInLog' })];
    case 'lossUnconfirmed':
      if (oldMachineIn(acceptance) !== undefined)
        return [...stop, advise({ kind: 'backupOrLoss', isOldMachine: true })];
      return [...stop, ...warnings, advise({ kind: 'backupOrLoss', isOldMachine: false }), ...askForOthers];
    case 'alreadyStarted':
      return [...warnings, ...askForOthers];
    case 'start':
      return [...warnings, ...install(situation, acceptance.licenseText, dataSourceOf(situation)), ...askForOthers];
  }
}

function decideStart(situation: Situation): Verdict {
  const oldServers = runningOldServers(situation);
  if (oldServers.length > 0) return { kind: 'oldServersRun', addresses: oldServers };
  if (situation.keepsLedger) return { kind: 'keepsLedger' };
  if (ownSingleServer(situation)?.logPlace === 'plugIn') return { kind: 'logInPlugIn' };

  const behind = peersWithEarlierFile(situation);
  if (behind.length > 0) return { kind: 'othersHaveEarlierFile', addresses: behind };

  const awaited = awaitedMachines(situation);
  if (awaited.length > 0) return { kind: 'fileWillChange', addresses: awaited };

  const restores = dataSourceOf(situation) !== 'nothing';
  const ownState = ownServerState(situation);
  // While this machine's own server runs, it may be the one that does not answer.
  if (restores && ownState === 'down' && situation.busy.length > 0)
    return { kind: 'serversStalled', addresses: situation.busy };
  if (restores && isEarlierMachineSilent(situation)) return { kind: 'anotherStartsFirst' };
  if (ownState === 'ready') return { kind: 'alreadyStarted' };
  if (!restores && guardsData(situation) && !situation.machine.isLossConfirmed) return { kind: 'lossUnconfirmed' };
  return { kind: 'start' };
}

/** The addresses of the servers that could grant seats beside a new ledger. */
function runningOldServers({ sightings, busy, acceptance, own, keepsLedger }: Situation): string[] {
  const answering = sightings.filter((one) => one !== own?.sighting && one.role !== 'empty');
  // A server that is too busy to answer still has its port.
  const former = keepsLedger ? [] : formerServers(acceptance).filter(({ address }) => busy.includes(address));
  return [...new Set(addressesOf([...answering, ...former]))];
}

function peersWithEarlierFile({ acceptance, key, sightings }: Situation): string[] {
  const behind = keysOf(sightings.filter((one) => !isLastFile(one.licenseText, acceptance)));
  return addressesOf(acceptance.servers.filter((one) => one.key !== key && behind.includes(one.key)));
}

/** The addresses of the machines that have yet to ask the vendor for a place in the triad. */
function awaitedMachines(situation: Situation): string[] {
  const { acceptance } = situation;
  if (!isReplacedOneByOne(acceptance)) return [];
  // The vendor can't see that an awaited machine serves already.
  const present = acceptance.servers.filter((one) => !isSilentPeer(one, situation));
  const endpoints = addressesOf(present).map(endpointOf);
  return acceptance.awaited.filter((address) => !endpoints.includes(endpointOf(address)));
}

function isEarlierMachineSilent(situation: Situation): boolean {
  const order = restoringOrder(situation.acceptance);
  return order.slice(0, keysOf(order).indexOf(situation.key)).some((one) => isSilentPeer(one, situation));
}

/** An `outdated` server runs with an earlier file, or without the backup that it has to begin from. */
function ownServerState({ own, machine, acceptance }: Situation): 'down' | 'outdated' | 'ready' {
  if (own === undefined || !own.isRunning) return 'down';
  if (machine.hasBackup || !isLastFile(own.licenseText, acceptance)) return 'outdated';
  return 'ready';
}

function stopOutdatedServer(situation: Situation): Step[] {
  const { own, machine } = situation;
  if (own === undefined || ownServerState(situation) !== 'outdated') return [];
  return stopEmptyServer(own, machine);
}

/** Says what a new ledger loses, and which servers may still have the old one. */
function warningsOfLoss(situation: Situation): Step[] {
  const { machine, acceptance, key } = situation;
  const { hasBackup } = machine;
  if (isReplacedOneByOne(acceptance)) {
    const loss = advise({ kind: 'newLedger', after: 'triad', hasBackup });
    const silent = silentPeers(situation);
    return silent.length > 0 ? [advise({ kind: 'noSurvivor', addresses: silent, key }), loss] : [loss];
  }

  const former = formerServers(acceptance);
  const loss = adviceOnData(situation, former.length === 1 ? 'singleServer' : 'triad');
  const hosts = addressesOf(acceptance.servers).map(hostIn);
  const leftBehind = addressesOf(former).filter((address) => !hosts.includes(hostIn(address)));
  return leftBehind.length > 0 ? [loss, advise({ kind: 'keepStopped', addresses: leftBehind })] : [loss];
}

function adviceOnData(situation: Situation, after: 'singleServer' | 'triad'): Step {
  const { acceptance, key, own, machine } = situation;
  if (own !== undefined && dataSourceOf(situation) === 'ownData')
    return advise({ kind: 'carriesOver', from: acceptance.servers[situation.index]?.address ?? own.address });
  const old = oldMachineIn(acceptance);
  if (old !== undefined && old.key !== key) return advise({ kind: 'carriesOver', from: old.address });
  return advise({ kind: 'newLedger', after, hasBackup: machine.hasBackup });
}

function adviceOnSilentPeers(situation: Situation): Step[] {
  const addresses = silentPeers(situation);
  return addresses.length > 0 ? [advise({ kind: 'setUpOthers', addresses })] : [];
}

function silentPeers(situation: Situation): string[] {
  return addressesOf(situation.acceptance.servers.filter((one) => isSilentPeer(one, situation)));
}

function isSilentPeer(server: Member, { key, sightings }: Situation): boolean {
  return server.key !== key && !keysOf(sightings).includes(server.key);
}

/** The last file replaces at most one server of a triad, so the old ledger could go on if a server still had it. */
function isReplacedOneByOne(acceptance: Acceptance): boolean {
  return ledgerStart(acceptance) < acceptance.earlier.length;
}

function isLastFile(licenseText: string, acceptance: Acceptance): boolean {
  return licenseText.trim() === acceptance.licenseText.trim();
}

/** The last servers of the ledger before the present one. */
const formerServers = (acceptance: Acceptance) => acceptance.earlier[ledgerStart(acceptance) - 1] ?? [];

const addressesOf = (servers: readonly { readonly address: string }[]): string[] =>
  servers.map(({ address }) => address);
