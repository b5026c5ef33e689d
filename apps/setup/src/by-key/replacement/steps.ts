import type { Member } from './facts.ts';

/** What the administrator must know or do. `advice-text.ts` puts it into words. */
export type Advice =
  /** The vendor's service has said what the request waits for, or has not answered. */
  | { readonly kind: 'vendorSays'; readonly text: string }
  | { readonly kind: 'identity'; readonly key: string }
  /** A new ledger will begin, empty or from the backup. */
  | { readonly kind: 'newLedger'; readonly after: 'singleServer' | 'triad'; readonly hasBackup: boolean }
  /** The single server is one of the three, and brings its data. */
  | { readonly kind: 'carriesOver'; readonly from: string }
  /** This machine's single server has its log in etcd, which the new machines don't know. */
  | { readonly kind: 'leavesEtcd' }
  /** This machine's single server has its log in a plug-in engine, so the administrator must make the backup. */
  | { readonly kind: 'leavePlugInLog' }
  /** No ledger forms without a backup or `--yes`. With `isOldMachine`, only a backup on this machine helps. */
  | { readonly kind: 'backupOrLoss'; readonly isOldMachine: boolean }
  | { readonly kind: 'backupUnused' }
  /** These addresses accept connections but don't answer, so no backup is restored. */
  | { readonly kind: 'stalledServers'; readonly addresses: readonly string[] }
  /** Run `lic recover` on the only server that has a ledger. */
  | { readonly kind: 'recover'; readonly on: string }
  /** The replaced server can't leave while another voter is down. If that one is lost, stop the replaced one. */
  | { readonly kind: 'exchangeStalled'; readonly leaving: string; readonly down: string }
  /** This machine's server has missed a recovery, and has to give up its data. */
  | { readonly kind: 'emptyDataDirectory' }
  /** This machine's stopped server would grant the same seats as these servers, which have another ledger. */
  | { readonly kind: 'chooseLedger'; readonly addresses: readonly string[] }
  /** These addresses accept connections but don't answer, so a server with another ledger may be running there. */
  | { readonly kind: 'waitingForAnswer'; readonly addresses: readonly string[]; readonly path: string }
  /** Run `lic license admit` for each key in this order, on one of these servers. */
  | { readonly kind: 'admit'; readonly keys: readonly string[]; readonly on: readonly string[] }
  /** The other servers' configurations still have the address of the replaced server. */
  | { readonly kind: 'changeAddress'; readonly name: string; readonly address: string }
  /** `isAdmitted`: the active license names this machine, so nothing is left to confirm. */
  | { readonly kind: 'waitingToJoin'; readonly isAdmitted: boolean }
  /** Stop these servers, which would grant the same seats as the new ones. */
  | { readonly kind: 'stopOldServers'; readonly addresses: readonly string[] }
  /** Stop this machine's server. It is either an old one, or has a file with which no triad can form. */
  | { readonly kind: 'stopOwnServer'; readonly path: string; readonly address: string; readonly isOld: boolean }
  | { readonly kind: 'keepStopped'; readonly addresses: readonly string[] }
  /** Repeat `lic setup` on these machines, whose servers have an earlier file. */
  | { readonly kind: 'repeatSetup'; readonly on: readonly string[] }
  /** Run `lic setup` on these machines, or on others in their place. */
  | { readonly kind: 'setUpOthers'; readonly addresses: readonly string[] }
  /** No server with a ledger answers. If these still run, `key` must be admitted there. */
  | { readonly kind: 'noSurvivor'; readonly addresses: readonly string[]; readonly key: string };

/** Writes this vendor's configuration and license file. */
export interface ConfigureStep {
  readonly kind: 'configure';
  /** The configuration to replace. Undefined if the machine has none for this license. */
  readonly path: string | undefined;
  readonly licenseText: string;
  /** The addresses at which servers have answered. */
  readonly reached: readonly Member[];
}

/** Empties the data directory of a stopped server, and keeps what it had. */
export interface MoveAsideStep {
  readonly kind: 'moveDataAside';
  readonly path: string;
  /** The result of `saveOwnData` stays, since it is restored next. */
  readonly keepsSavedData: boolean;
}

/** One step of a plan. A plan that has no last step (`setUpAsUsual`, `finish`) is made again after a pause. */
export type Step =
  | { readonly kind: 'advise'; readonly advice: Advice }
  /** Replaces the identity key, for this vendor only. */
  | { readonly kind: 'renewIdentity' }
  | { readonly kind: 'askVendor'; readonly silentRanks: number[] | undefined }
  | { readonly kind: 'stopService'; readonly path: string }
  /** Makes a backup of this machine's stopped single server. */
  | { readonly kind: 'saveOwnData'; readonly path: string }
  | MoveAsideStep
  /** Removes `consensus` from the configuration of this machine's stopped single server. */
  | { readonly kind: 'leaveEtcd'; readonly path: string }
  | ConfigureStep
  /** These act on the configuration that the plan has written, or else on `path`. */
  | { readonly kind: 'restoreBackup' | 'restoreOwnData' | 'start'; readonly path: string | undefined }
  /** This machine replaces no server. */
  | { readonly kind: 'setUpAsUsual' }
  /** This machine's server has a vote in a triad with a quorum. */
  | { readonly kind: 'finish'; readonly path: string };

/** The step that gives an advice. */
export const advise = (advice: Advice): Step => ({ kind: 'advise', advice });
