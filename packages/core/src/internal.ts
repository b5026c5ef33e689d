// Code that only lic's own packages use. It may change in any version.

export {
  type BorrowTokenFields,
  borrowTimeMs,
  signBorrowToken,
  verifyBorrowToken,
  verifyPresentedToken,
  withoutLicenses,
} from './borrow/borrow-token.ts';
export { isSameHostName } from './borrow/host-name.ts';
export { claimAt, nameIn, whyNoRole } from './credentials/claims.ts';
export { pastedSecret } from './credentials/pasted-secret.ts';
export { adminKeyOf } from './crypto/admin-key.ts';
export { decodeBase64url, encodeBase64url } from './crypto/base64.ts';
export { schemeForPrivateKey } from './crypto/signature.ts';
export { readVendorKeys } from './crypto/vendor-keys.ts';
export { type Access, accessProofOf, type ProofBinding } from './hosting/access-proof.ts';
export { type HostedAdmins, hostedAdminsSchema, isPresentAdmin } from './hosting/hosted-admins.ts';
export { administrationAgent, hostedClientsMax } from './hosting/hosted-clients.ts';
export {
  type HostedFigures,
  type HostingPullAnswer,
  type HostingPullBody,
  hostedFiguresSchema,
  hostingPull,
  labelOfAccessId,
  labelOfTlsName,
  labelSchema,
} from './hosting/hosting-pull.ts';
export {
  accessSecretOf,
  formatHostingSecret,
  type HostingSecret,
  hostedIdentityOf,
  parseHostingSecret,
  pullTokenOf,
} from './hosting/hosting-secret.ts';
export {
  formatPersonalKey,
  generationOfCheck,
  hasPersonalKey,
  type PersonalKey,
  parsePersonalKey,
  personalAccessIdOf,
  personalCheckOf,
  personalPublicKeyOf,
  personalSecretBytes,
  personalSecretOf,
  publicKeyOfAccessId,
  shortPersonalKeyOf,
} from './hosting/personal-key.ts';
export type { AssignmentPlanner, Presence, QueueViews } from './ledger/assignment/assignment-planner.ts';
export { decodeCommand, encodeCommand } from './ledger/commands/command-codec.ts';
export type {
  ActCommand,
  BorrowCommand,
  CheckinCommand,
  ConsumeCommand,
  GoodbyeCommand,
  MembersCommand,
  SessionRequest,
} from './ledger/commands/commands.ts';
export { isActionFields } from './ledger/commands/field-checks.ts';
export { fitsOneCommand, policyBytes, policyCommands } from './ledger/commands/policy-commands.ts';
export { policyVersionProblem } from './ledger/commands/version-gates.ts';
export {
  adminNamePattern,
  adminRoles,
  hasPermission,
  mayActAs,
  type Permission,
} from './ledger/contract/admin-roles.ts';
export { denialCodes } from './ledger/contract/denial-codes.ts';
export { storedExplanation, wordedDenial } from './ledger/contract/denial-wording.ts';
export { endReasons } from './ledger/contract/end-reasons.ts';
export { type HolderDetails, holderDetailsOf } from './ledger/contract/holder-details.ts';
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
} from './ledger/contract/ledger-versions.ts';
export { ledgerLimits } from './ledger/contract/limits.ts';
export { licenseKeyCredential } from './ledger/contract/personal-keys.ts';
export type { Rejection } from './ledger/contract/replies.ts';
export { blamesQueue, refusalError, wordedRefusal, wordedText } from './ledger/contract/stored-wording.ts';
export type { ClockStep, TimeResetPreview, TimeStepsView } from './ledger/contract/time-views.ts';
export type { DirectoryGroupView, RivalServer, SeatsAtEnd, SurplusView } from './ledger/contract/views.ts';
export { createLedger } from './ledger/create-ledger.ts';
export type { DirectoryViews, SettingsViews } from './ledger/ledger.ts';
export type { DryRunViews, NamePreview } from './ledger/queries/dry-runs.ts';
export type { Holding, HoldingViews, Shortage } from './ledger/queries/holdings.ts';
export { describeOpeningTimes, durationText } from './ledger/queries/opening-text.ts';
export type { OpeningTimes, OpeningViews } from './ledger/queries/opening-times.ts';
export type { PersonalKeySteps } from './ledger/queries/personal-key-views.ts';
export type { PoolViews } from './ledger/queries/pool-views.ts';
export { policyUnder } from './ledger/state/indexed-policy.ts';
export { coveringSettings, holdOf } from './ledger/terms/lease-bounds.ts';
export { versionNeededBy } from './ledger/terms/required-ledger-version.ts';
export type { ResetRequest } from './ledger/terms/reset-plan.ts';
export { supersededText } from './ledger/terms/superseded-licenses.ts';
export { administratorThroughout } from './ledger/unapplied-administrators.ts';
export { licenseEndMs } from './license/add-licenses.ts';
export { cancellationMark, isCancellationMark } from './license/cancellation-mark.ts';
export { decodeLicenseFile } from './license/decode-license-file.ts';
export { type DescribedTerm, describeFeature, describeLicense } from './license/describe-terms.ts';
export { parseVersion } from './license/feature-versions.ts';
export {
  licenseFeatureSchema,
  licenseLimits,
  licenseSchema,
  licenseServerSchema,
  releaseSchema,
  termsSchema,
  versionPattern,
  versionSchema,
} from './license/license.ts';
export { combineLicenses, licenseSetHash, licensesInForce } from './license/license-set.ts';
export { type LicenseSummary, summarizeLicenses } from './license/license-summary.ts';
export { featureNames, unpackFeatures } from './license/packages.ts';
export { periodEndMs, periodStartMs } from './license/period.ts';
export { type HostFactKind, hostFactHashes, isSameHost, reducedHostId } from './license/servers/host-binding.ts';
export { builtInFacts } from './license/servers/host-id.ts';
export { endpointOf, sharedAddresses } from './license/servers/server-addresses.ts';
export { isOneServerAtMost, serverChanges } from './license/servers/server-changes.ts';
export { needsSharedLog } from './license/servers/server-count.ts';
export { signLicenseWith } from './license/sign-license.ts';
export { withFirstUse } from './license/standalone.ts';
export {
  paidCount,
  poolKey,
  readSeatTimelines,
  stepAt,
  stepCount,
  timelineFrom,
} from './license/timeline/seat-timelines.ts';
export { seatsServing } from './license/timeline/supplies.ts';
export { timelineLossesInSteps } from './license/timeline/timeline-losses.ts';
export { firstDayText } from './license/timeline/timeline-text.ts';
export { endText, featureGraceEndMs, releaseMs, startText } from './license/validity.ts';
export {
  checkSetSize,
  type LoggedLicenses,
  licenseFilesMax,
  licenseFileText,
  verifyLoggedLicenses,
} from './license/verify-license-set.ts';
export { parseAddressRanges } from './policy/address-ranges.ts';
export { withDefaultCase } from './policy/case-setting.ts';
export { isMemberName } from './policy/check-document.ts';
export { ignoresUserCase, policyLimits, ruleText } from './policy/document.ts';
export { foldCase } from './policy/fold-case.ts';
export { type GroupChange, groupChangesInSteps, groupFields, groupKinds } from './policy/group-changes.ts';
export { hostWarnings } from './policy/host-warnings.ts';
export { listedIssues } from './policy/issues.ts';
export { type LostRule, lostRules } from './policy/lost-rules.ts';
export { doubtAbout } from './policy/name-doubts.ts';
export { NameTable } from './policy/name-table.ts';
export { hasWildcard, isPatternSubject, patternCount } from './policy/patterns.ts';
export { isPriceOf, priceOf } from './policy/prices.ts';
export { reorderedReservations } from './policy/reservation-order.ts';
export { StaleRules } from './policy/stale-rules.ts';
export { withoutQualifiers } from './policy/user-domains.ts';
export type { UserGroup } from './policy/user-groups.ts';
export { UserNames } from './policy/user-names.ts';
export { contentOf, jsonSchemaOf, type Operation, openApiDocument } from './schema/openapi.ts';
export { withoutSchemaKey } from './schema/schema-key.ts';
export { inWords, parseBySchema, schemaProblems } from './schema/schema-words.ts';
export { defaultSettings, defaultTiming, timingProfiles } from './server-defaults.ts';
export { allSteps } from './steps/all-steps.ts';
export { parseActionFields } from './usage/action-fields.ts';
export { chainRecord, chainStart, hashesOf } from './usage/chain.ts';
export { beginsUsageFile, readUsageFileName, usageFileName } from './usage/files.ts';
export { parseUsageLine } from './usage/line.ts';
export { parseMemberChanges } from './usage/member-changes.ts';
export { usageSignedBytes } from './usage/records.ts';
export {
  formatStatement,
  incompleteReasons,
  monthPattern,
  monthSpan,
  signedBytesInSteps,
  statementLimits,
  statementSchema,
  statementSignedBytes,
} from './usage/statement.ts';
