import { LicError } from '@lic/interfaces';
import { combineLicenses } from '../../license/license-set.ts';
import { isOneServerAtMost, type ServerChanges, serverChanges } from '../../license/servers/server-changes.ts';
import type { InitializeCommand, InstallCommand } from '../commands/commands.ts';
import {
  formerLicensesVersion,
  frozenWaitVersion,
  inheritedDrainVersion,
  knowsVersion,
  movedSeatsVersion,
  recoverVersion,
  termsVersion,
  timeStepsVersion,
} from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import type { LedgerState, LicenseSet } from '../state/ledger-state.ts';
import { beginWait } from '../terms/begin-wait.ts';
import { fitPools } from '../terms/fit-pools.ts';
import { moveOwners } from '../terms/move-owners.ts';
import { moveSeats } from '../terms/move-seats.ts';
import { versionNeededBy } from '../terms/required-ledger-version.ts';
import { noteSuperseded } from '../terms/superseded-licenses.ts';
import { sweep } from '../terms/sweep.ts';
import { beginSteps } from '../terms/time-steps.ts';
import { rejectUnknownVersion } from './raise-version-command.ts';
import { applyDrain, applyEnableCheckouts } from './triad-commands.ts';

/**
 * Applies the first log entry, which sets the license, the settings, the ledger version and license time.
 */
export function applyInitialize(state: LedgerState, command: InitializeCommand): LedgerReply {
  if (state.license !== null)
    return rejected('FORMED_ALREADY', 'The triad is already formed. Load another license with "lic reload".');
  if (!knowsVersion(state.known, command.ledgerVersion)) return rejectUnknownVersion(state, command.ledgerVersion);
  const read = readLicenses(state, command);
  if (read instanceof LicError) return rejected(read.code, read.message);
  const { license, version } = read;
  if (version > command.ledgerVersion) return rejectTerms(command.ledgerVersion);
  const { leaseMs, drift, marginMs, allowShortLeases, borrowMarginMs } = command.settings;
  const settings = { leaseMs, drift, marginMs, allowShortLeases };
  // Servers that know only earlier ledger versions do not store this setting.
  const hasMargin = borrowMarginMs !== undefined && command.ledgerVersion >= termsVersion;
  state.settings = hasMargin ? { ...settings, borrowMarginMs } : settings;
  state.version = command.ledgerVersion;
  state.timeMs = Math.floor(command.at);
  state.seatNames = state.policyNames;
  state.formedAtMs = state.timeMs;
  state.setLicense(read, command);
  if (state.version >= timeStepsVersion) beginSteps(state);
  fitPools(state, license, state.settings);
  sweep(state, ledgerLimits.endsPerCommandMax);
  state.events.push({ kind: 'licenseInstalled', licenseHash: command.licenseHash });
  noteSuperseded(state);
  if (command.isNew) applyEnableCheckouts(state);
  // The license of an earlier triad is unknown, and may have left each feature at the default lease.
  else beginWait(state, state.leases.baseHoldMs);
  return ok;
}

/**
 * Replaces the active license. No client loses a grant immediately: grants that no licensed version serves become
 * *ending*.
 */
export function applyInstall(state: LedgerState, command: InstallCommand): LedgerReply {
  const set = installable(state, command);
  if ('kind' in set) return set;
  const { license } = set;
  if (command.precedesRecovery === true && state.version >= frozenWaitVersion) beginWait(state);
  if (state.version >= formerLicensesVersion)
    state.formerLicenseHashes = [...state.formerLicenseHashes, state.licenseHash].slice(
      -ledgerLimits.formerLicensesMax,
    );
  const servers = serverChanges(state.license!, license);
  state.setLicense(set, command);
  const before = new Set(state.licensed);
  fitPools(state, license, state.settings!);
  if (state.version >= movedSeatsVersion) {
    moveSeats(state);
    moveOwners(state, before);
  }
  sweep(state, ledgerLimits.endsPerCommandMax);
  state.events.push({ kind: 'licenseInstalled', licenseHash: command.licenseHash });
  noteSuperseded(state);
  if (state.version >= recoverVersion) moveDrains(state, servers);
  return ok;
}

/** Forgets the drains of removed servers. If one server replaces another, such as a witness, it takes over the drain. */
function moveDrains(state: LedgerState, { added, removed }: ServerChanges): void {
  const isExchange = added.length === 1 && removed.length === 1 && state.version >= inheritedDrainVersion;
  if (isExchange && state.drained.has(removed[0]!)) applyDrain(state, { server: added[0]!, on: true });
  for (const key of state.drained) {
    if (!state.license!.servers.some((server) => server.key === key)) state.drained.delete(key);
  }
}

/** The licenses that a reload would put into force, or the reason for its rejection. */
export function installable(
  state: LedgerState,
  texts: Pick<InstallCommand, 'license' | 'others' | 'anyServers'>,
): LicenseSet | Extract<LedgerReply, { kind: 'rejected' }> {
  const read = readLicenses(state, texts);
  if (read instanceof LicError) return rejected(read.code, read.message);
  const { license, version } = read;
  if (version > state.version) return rejectTerms(state.version);
  const active = state.license!;
  if (license.vendor !== active.vendor)
    return rejected('OTHER_VENDOR', `The license in force is by ${active.vendor}, this one by ${license.vendor}.`);
  if (texts.anyServers !== true && !mayExchange(state, serverChanges(active, license)))
    return rejected(
      'ONE_SERVER_AT_A_TIME',
      'The license changes more than one server key. Exchange one server at a time.',
    );
  return read;
}

/** At most one server may be exchanged, and none before `recoverVersion`. */
function mayExchange({ version }: LedgerState, changes: ServerChanges): boolean {
  return version < recoverVersion ? changes.added.length + changes.removed.length === 0 : isOneServerAtMost(changes);
}

// Parses and combines the license texts. `prepare` has verified them, but errors are still returned as values, so that
// `apply` never throws, whatever the log holds.
function readLicenses(
  state: LedgerState,
  texts: Pick<InstallCommand, 'license' | 'others'>,
): (LicenseSet & { readonly version: number }) | LicError {
  const { others = [] } = texts;
  try {
    const licenses = [texts.license, ...others].map((text) => state.readLicense(text));
    return { license: combineLicenses(licenses), licenses, version: versionNeededBy(texts, licenses) };
  } catch (error) {
    if (error instanceof LicError) return error;
    throw error;
  }
}

function rejectTerms(version: number) {
  return rejected(
    'LEDGER_VERSION',
    `Ledger version ${version} is in force, and the license needs a later one. Update all servers first.`,
  );
}
