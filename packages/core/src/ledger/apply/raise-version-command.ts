import { isQualified } from '../../policy/user-domains.ts';
import { refreshAwaitedPools } from '../checkout/awaited-pools.ts';
import type { RaiseVersionCommand } from '../commands/commands.ts';
import {
  foldedNamesVersion,
  frozenWaitVersion,
  knowsVersion,
  nameMatchingVersion,
  supersededVersion,
  termsVersion,
  timeStepsVersion,
  usableSeatsVersion,
} from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { type LedgerReply, ok, rejected } from '../contract/replies.ts';
import { closeMeters } from '../meters/past-meters.ts';
import { meterEarlierChanges } from '../pools/seat-changes.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { singleWait } from '../terms/begin-wait.ts';
import { noteSuperseded } from '../terms/superseded-licenses.ts';
import { sweep } from '../terms/sweep.ts';
import { beginSteps } from '../terms/time-steps.ts';
import { recounting } from './members-command.ts';
import { applyDefaultCase } from './policy-command.ts';

/** Adapts the existing state to the rules of a ledger version, when a raise reaches or passes that version. */
interface UpgradeStep {
  readonly version: number;
  /** Selects the users whom a policy's rules match differently from this version on. Their seats are counted again. */
  readonly recounts?: (user: string) => boolean;
  /** Runs once the new version is active. */
  readonly run?: (state: LedgerState) => void;
}

/** The steps run in this order, which decides the order of their events in stored logs. Add new steps at the end. */
const upgradeSteps: readonly UpgradeStep[] = [
  { version: nameMatchingVersion, recounts: isQualified },
  { version: usableSeatsVersion, run: reviewQueues },
  { version: frozenWaitVersion, run: freezeWait },
  { version: supersededVersion, run: noteSuperseded },
  { version: termsVersion, run: beginUsageRecord },
  { version: timeStepsVersion, run: beginSteps },
  { version: timeStepsVersion, run: meterEarlierChanges },
  { version: timeStepsVersion, run: closeMeters },
  { version: foldedNamesVersion, run: applyDefaultCase },
];

/** Activates a newer ledger version, which may be several versions ahead. */
export function applyRaiseVersion(state: LedgerState, { ledgerVersion }: RaiseVersionCommand): LedgerReply {
  if (!knowsVersion(state.known, ledgerVersion)) return rejectUnknownVersion(state, ledgerVersion);
  if (ledgerVersion <= state.version)
    return rejected('VERSION_IN_FORCE', `Ledger version ${state.version} is in force, and a version can't be lowered.`);
  const steps = upgradeSteps.filter(({ version }) => state.version < version && version <= ledgerVersion);
  const selectors = steps.flatMap(({ recounts }) => recounts ?? []);
  const raise = (): void => {
    state.version = ledgerVersion;
  };
  if (selectors.length === 0 || state.policy === undefined) raise();
  else recounting(state, (user) => selectors.some((selects) => selects(user)), raise);
  for (const { run } of steps) run?.(state);
  return ok;
}

export function rejectUnknownVersion({ known: { max } }: LedgerState, version: number): LedgerReply {
  return rejected('LEDGER_VERSION', `Ledger version ${version} is unknown to this server. Its newest is ${max}.`);
}

function reviewQueues(state: LedgerState): void {
  refreshAwaitedPools(state);
  sweep(state, ledgerLimits.endsPerCommandMax);
}

function freezeWait(state: LedgerState): void {
  if (!state.isOpen) state.openingWait = singleWait(state);
}

/** The usage record begins with the active license. */
function beginUsageRecord(state: LedgerState): void {
  state.events.push({ kind: 'licenseInstalled', licenseHash: state.licenseHash });
}
