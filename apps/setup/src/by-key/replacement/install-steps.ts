import { type DataSource, ownSingleServer } from './data-source.ts';
import type { InstalledServer, MachineFacts, Situation } from './facts.ts';
import { advise, type Step } from './steps.ts';

/** Gives this machine's server a file and an empty or restored data directory, and starts it. */
export function install(situation: Situation, licenseText: string, source: DataSource = 'nothing'): Step[] {
  const { machine, own, sightings, key } = situation;
  // A shared log has the single server's license, and the other machines are not configured for it.
  const singleLogPlace = ownSingleServer(situation)?.logPlace;
  if (singleLogPlace === 'plugIn') return [advise({ kind: 'leavePlugInLog' })];

  const steps: Step[] = [];
  const path = own?.path;
  if (own !== undefined) {
    if (own.isRunning && !machine.isService) return stopEmptyServer(own, machine);
    // A service that does not answer may be about to restart.
    if (machine.isService) steps.push({ kind: 'stopService', path: own.path });
    if (source === 'ownData' && !own.hasSavedData) steps.push({ kind: 'saveOwnData', path: own.path });
    // The data moves first, so that no interruption leaves the new license with the old log.
    const isEmpty = !own.hasLedger && !own.isHalfRestored;
    const isUnchanged = own.licenseText.trim() === licenseText.trim() && isEmpty && source === 'nothing';
    if (!isUnchanged) steps.push({ kind: 'moveDataAside', path: own.path, keepsSavedData: source === 'ownData' });
    if (singleLogPlace === 'etcd') steps.push({ kind: 'leaveEtcd', path: own.path });
  }
  const reached = sightings.filter((one) => one.key !== key).map((one) => ({ address: one.address, key: one.key }));
  steps.push({ kind: 'configure', path, licenseText, reached });
  if (source === 'backup') steps.push({ kind: 'restoreBackup', path });
  if (source === 'ownData') steps.push({ kind: 'restoreOwnData', path });
  return [...steps, { kind: 'start', path }];
}

/** Stops a service. The administrator has to stop any other server. */
export function stopEmptyServer({ path, address }: InstalledServer, { isService }: MachineFacts): Step[] {
  return [isService ? { kind: 'stopService', path } : advise({ kind: 'stopOwnServer', path, address, isOld: false })];
}
