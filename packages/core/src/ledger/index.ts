// The ledger, for lic's own packages. It may change in any version.

export type { AssignmentPlanner, Presence, QueueViews } from './assignment/assignment-planner.ts';
export { decodeCommand, encodeCommand } from './commands/command-codec.ts';
export type {
  ActCommand,
  BorrowCommand,
  CheckinCommand,
  ConsumeCommand,
  GoodbyeCommand,
  MembersCommand,
  SessionRequest,
} from './commands/commands.ts';
export { isActionFields, parseActionFields } from './commands/field-checks.ts';
export { fitsOneCommand, policyBytes, policyCommands } from './commands/policy-commands.ts';
export { policyVersionProblem } from './commands/version-gates.ts';
export { denialCodes } from './contract/denial-codes.ts';
export { storedExplanation, wordedDenial } from './contract/denial-wording.ts';
export { type HolderDetails, holderDetailsOf } from './contract/holder-details.ts';
export {
  acknowledgementsVersion,
  actionFieldsVersion,
  administratorsVersion,
  bookingsVersion,
  changedSettingsVersion,
  directoryVersion,
  foldedNamesVersion,
  frozenWaitVersion,
  holderFieldsVersion,
  incidentsVersion,
  inheritedDrainVersion,
  lastingYieldVersion,
  leaseExtensionVersion,
  ledgerVersions,
  limitWaitsVersion,
  manyKeysVersion,
  movedSeatsVersion,
  oldestReleaseFor,
  personalKeysVersion,
  policyPartsVersion,
  recoverVersion,
  roleRefusalsVersion,
  serviceLimitsVersion,
  signInsVersion,
  termsVersion,
  timeStepsVersion,
  unreadGroupsVersion,
} from './contract/ledger-versions.ts';
export { licenseKeyCredential } from './contract/personal-keys.ts';
export type { Rejection } from './contract/replies.ts';
export { blamesQueue, refusalError, wordedRefusal, wordedText } from './contract/stored-wording.ts';
export type { ClockStep, TimeResetPreview, TimeStepsView } from './contract/time-views.ts';
export type { DirectoryGroupView, RivalServer, SeatsAtEnd, SurplusView } from './contract/views.ts';
export { createLedger } from './create-ledger.ts';
export type { DirectoryViews, SettingsViews } from './ledger.ts';
export type { DryRunViews, NamePreview } from './queries/dry-runs.ts';
export type { Holding, HoldingViews, Shortage } from './queries/holdings.ts';
export { describeOpeningTimes, durationText } from './queries/opening-text.ts';
export type { OpeningTimes, OpeningViews } from './queries/opening-times.ts';
export type { PersonalKeySteps } from './queries/personal-key-views.ts';
export type { PoolViews } from './queries/pool-views.ts';
export { policyUnder } from './state/indexed-policy.ts';
export { coveringSettings, holdOf } from './terms/lease-bounds.ts';
export { versionNeededBy } from './terms/required-ledger-version.ts';
export type { ResetRequest } from './terms/reset-plan.ts';
export { supersededText } from './terms/superseded-licenses.ts';
export { administratorThroughout } from './unapplied-administrators.ts';
