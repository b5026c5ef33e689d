export { ed25519Scheme, rsaPssScheme, sha256Hex } from '#crypto';
export {
  type BorrowClock,
  type BorrowToken,
  type BorrowTokenFields,
  borrowTimeMs,
  signBorrowToken,
  verifyBorrowToken,
} from './borrow/borrow-token.ts';
export { isSameHostName } from './borrow/host-name.ts';
export { adminKeyOf } from './crypto/admin-key.ts';
export { decodeBase64url, encodeBase64url } from './crypto/base64.ts';
export { publicKeyFromPem, publicKeyToPem, rsaBits, type SignatureAlg } from './crypto/public-key.ts';
export { keyIdOf, schemeFor, schemeForPrivateKey, verifySignature } from './crypto/signature.ts';
export { readVendorKeys, type VendorKeys } from './crypto/vendor-keys.ts';
// oxlint-disable-next-line typescript/no-deprecated -- For programs written against 0.0.0.
export { exchangeVersion, modelsVersion } from './deprecated.ts';
export { type CoverageContext, checkCoverage, clockAheadMsMax } from './entitlement/check-coverage.ts';
export type { Claim, ClaimAnswer, ClaimRequest, Coverage, Covered, NotCovered } from './entitlement/claim.ts';
export { type Entitlements, type EntitlingLicense, entitlementsOf } from './entitlement/entitlements.ts';
export { type PoolUse, SeatTally } from './entitlement/seat-tally.ts';
export { canonicalize } from './json/canonicalize.ts';
export { type JsonLimits, type JsonProblem, parseJson } from './json/parse-json.ts';
export { policyVersionProblem } from './ledger/apply/policy-command.ts';
export { decodeCommand, encodeCommand } from './ledger/commands/command-codec.ts';
export type * from './ledger/commands/commands.ts';
export { isActionFields } from './ledger/commands/field-checks.ts';
export type { ActionFields, ActionValue } from './ledger/contract/action-fields.ts';
export {
  type AdminRole,
  adminNamePattern,
  adminRoles,
  hasPermission,
  mayActAs,
  type Permission,
} from './ledger/contract/admin-roles.ts';
export type * from './ledger/contract/denial.ts';
export { type DenialCode, type DenialCodeEntry, denialCodes } from './ledger/contract/denial-codes.ts';
export { wordedDenial } from './ledger/contract/denial-wording.ts';
export { type EndReason, endReasons } from './ledger/contract/end-reasons.ts';
export type * from './ledger/contract/events.ts';
export {
  acknowledgementsVersion,
  actionFieldsVersion,
  administratorsVersion,
  bookingsVersion,
  directoryVersion,
  firstBackupVersion,
  ignoreCaseVersion,
  incidentsVersion,
  type LedgerVersionRange,
  leaseExtensionVersion,
  ledgerVersions,
  movedSeatsVersion,
  personalKeysVersion,
  recoverVersion,
  signInsVersion,
  termsVersion,
} from './ledger/contract/ledger-versions.ts';
export { ledgerLimits } from './ledger/contract/limits.ts';
export {
  type KeyStanding,
  licenseKeyCredential,
  type PersonalKeyView,
  type PersonalKeyViews,
  type UserHoldings,
} from './ledger/contract/personal-keys.ts';
export type { LedgerReply, LedgerResult, RefusalCode } from './ledger/contract/replies.ts';
export type * from './ledger/contract/views.ts';
export { createLedger, type LedgerOptions } from './ledger/create-ledger.ts';
export type { DirectoryViews, Ledger, LedgerSummary } from './ledger/ledger.ts';
export type { ClientLocation, LocationDependency } from './ledger/queries/client-location.ts';
export type { Forecast, ForeseenSeats, SupposedCheckout } from './ledger/queries/forecast.ts';
export type { MatchingRules, PolicyExplanation, ServingPool } from './ledger/queries/policy-explanation.ts';
export type { PolicyDenial, PolicyPreview } from './ledger/queries/policy-report.ts';
export type { DeniedAttempt } from './ledger/queries/shown-denial.ts';
export { versionNeededBy } from './ledger/terms/required-ledger-version.ts';
export { supersededText } from './ledger/terms/superseded-licenses.ts';
export { administratorThroughout } from './ledger/unapplied-administrators.ts';
export { addLicenses, type DroppedLicense, type LicenseAddition, licenseEndMs } from './license/add-licenses.ts';
export type { LicenseIssue } from './license/checks/issues.ts';
export { type DescribedTerm, describeFeature, describeLicense } from './license/describe-terms.ts';
export { licenseErrorCodes } from './license/error-codes.ts';
export { compareVersions, parseVersion } from './license/feature-versions.ts';
export {
  type License,
  type LicenseFeature,
  type LicenseServer,
  licenseFeatureSchema,
  licenseLimits,
  licenseSchema,
  licenseServerSchema,
  releaseSchema,
  signatureSchema,
  type Terms,
  termsSchema,
  versionSchema,
} from './license/license.ts';
export { combineLicenses, licenseSetHash, licensesInForce } from './license/license-set.ts';
export { type LicenseSummary, summarizeLicenses } from './license/license-summary.ts';
export { refusalByReleases } from './license/newer-terms.ts';
export { featureNames, type SuppliedFeature, unpackFeatures } from './license/packages.ts';
export { parseLicense, parseTerms } from './license/parse-license.ts';
export { type Period, periodEndMs, periodSchema, periodStartMs } from './license/period.ts';
export {
  type ComparedFact,
  compareHost,
  type HostFactKind,
  hostBindingOf,
  hostFactHashes,
  isHost,
  isSameHost,
  reducedHostId,
} from './license/servers/host-binding.ts';
export { type HostFacts, hostIdOf } from './license/servers/host-id.ts';
export { endpointOf, sharedAddresses } from './license/servers/server-addresses.ts';
export { isOneServerAtMost, type ServerChanges, serverChanges } from './license/servers/server-changes.ts';
export { needsSharedLog } from './license/servers/server-count.ts';
export { checkServerIdentity, type ServerIdentity } from './license/servers/server-identity.ts';
export {
  type LicenseSigner,
  licenseHash,
  type SignLicenseOptions,
  signLicense,
  signLicenseWith,
  type UnsignedLicense,
  verifyLicense,
} from './license/sign-license.ts';
export { withFirstUse } from './license/standalone.ts';
export {
  paidCount,
  poolKey,
  type SeatStep,
  type SeatTimeline,
  seatTimelines,
  stepAt,
  stepCount,
  timelineFrom,
} from './license/timeline/seat-timelines.ts';
export { seatsServing } from './license/timeline/supplies.ts';
export { type TimelineLoss, timelineLosses } from './license/timeline/timeline-losses.ts';
export {
  describeLoss,
  describeTimeline,
  firstDayText,
  lastDayText,
  type TimelineTextOptions,
} from './license/timeline/timeline-text.ts';
export {
  endText,
  featureEndMs,
  featureGraceEndMs,
  featureStartMs,
  featureSupportEndMs,
  releaseMs,
} from './license/validity.ts';
export {
  checkSetSize,
  joinLicenses,
  type LoggedLicenses,
  licenseFilesMax,
  licenseFileText,
  splitLicenses,
  type VerifiedLicenses,
  verifyLicenses,
  verifyLoggedLicenses,
} from './license/verify-license-set.ts';
export { parseAddressRanges } from './policy/address-ranges.ts';
export { isMemberName } from './policy/check-document.ts';
export {
  type Asker,
  type BorrowRule,
  type PolicyDocument,
  type PolicyRule,
  policyLimits,
  type RuleView,
  ruleText,
} from './policy/document.ts';
export { foldCase } from './policy/fold-case.ts';
export { type GroupChange, type GroupKind, groupChanges, groupFields, groupKinds } from './policy/group-changes.ts';
export { doubtAbout, type NamePlace } from './policy/name-doubts.ts';
export { NameTable } from './policy/name-table.ts';
export { hasWildcard, isPatternSubject } from './policy/patterns.ts';
export { type Price, type PriceList, priceOf } from './policy/prices.ts';
export type { DirectoryLookup, UserGroup } from './policy/user-groups.ts';
export { UserNames } from './policy/user-names.ts';
export { inWords, parseBySchema, schemaProblems } from './schema/schema-words.ts';
export { parseActionFields } from './usage/action-fields.ts';
export { type UnsignedReason, type UsageBreak, type UsageBreakCode, usageBreakCodes } from './usage/breaks.ts';
export { type AddedLine, type ChainedLine, chainRecord, chainStart, hashesOf } from './usage/chain.ts';
export {
  checkUsage,
  type UsageCheckOptions,
  type UsageLines,
  type UsageVerdict,
} from './usage/check.ts';
export { type CsvValue, csvRow } from './usage/csv-row.ts';
export { beginsUsageFile, readUsageFileName, usageFileName, usageFileRecordsMax } from './usage/files.ts';
export { parseUsageLine } from './usage/line.ts';
export { type MemberChanges, parseMemberChanges } from './usage/member-changes.ts';
export {
  type RecordedSeats,
  type UsageLine,
  type UsageRecord,
  type UsageRecordHead,
  usageSignedBytes,
} from './usage/records.ts';
export type { UsageMoment } from './usage/signature-check.ts';
export {
  formatStatement,
  incompleteReasons,
  monthPattern,
  monthSpan,
  type Statement,
  statementLimits,
  statementSchema,
  statementSignedBytes,
} from './usage/statement.ts';
export type { UsageHead } from './usage/usage-chain.ts';
