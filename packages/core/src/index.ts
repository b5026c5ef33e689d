export { ed25519Scheme, rsaPssScheme, sha256Hex } from '#crypto';
export type { BorrowToken } from './borrow/borrow-token.ts';
export { publicKeyFromPem, publicKeyToPem, type SignatureAlg } from './crypto/public-key.ts';
export { keyIdOf, schemeFor, verifySignature } from './crypto/signature.ts';
export type { VendorKeys } from './crypto/vendor-keys.ts';
export { type CoverageContext, checkCoverage } from './entitlement/check-coverage.ts';
export type { Claim, ClaimAnswer, ClaimRequest, Coverage, Covered, NotCovered } from './entitlement/claim.ts';
export { type Entitlements, type EntitlingLicense, entitlementsOf } from './entitlement/entitlements.ts';
export { type PoolUse, SeatTally } from './entitlement/seat-tally.ts';
export { canonicalize } from './json/canonicalize.ts';
export { type JsonLimits, parseJson } from './json/parse-json.ts';
export type {
  CheckoutCommand,
  CheckoutItem,
  InstallCommand,
  LedgerCommand,
  LedgerSettings,
  SessionOpening,
} from './ledger/commands/commands.ts';
export type { ActionFields, ActionValue } from './ledger/contract/action-fields.ts';
export type { AdminRole } from './ledger/contract/admin-roles.ts';
export type { Denial, DenialRule, DeniedRequest } from './ledger/contract/denial.ts';
export type { DenialCode, DenialCodeEntry } from './ledger/contract/denial-codes.ts';
export type { EndReason } from './ledger/contract/end-reasons.ts';
export type { LedgerEvent } from './ledger/contract/events.ts';
export type { LedgerVersionRange } from './ledger/contract/ledger-versions.ts';
export type { KeyStanding, PersonalKeyView, PersonalKeyViews, UserHoldings } from './ledger/contract/personal-keys.ts';
export type { LedgerReply, LedgerResult, RefusalCode } from './ledger/contract/replies.ts';
export type {
  Acknowledgement,
  Administrator,
  AssignableView,
  ConsumptionView,
  GrantState,
  GrantView,
  HolderView,
  NamedSeatView,
  OverReservedView,
  PoolOrigin,
  PoolView,
  QueueView,
  ReservationView,
  SeatsAtEnd,
  SeatsTaken,
  SessionView,
  SignIn,
  SupersededLicense,
  SurplusView,
} from './ledger/contract/views.ts';
export type { Ledger, LedgerSummary } from './ledger/ledger.ts';
export type { ClientLocation, LocationDependency } from './ledger/queries/client-location.ts';
export type { Forecast, ForeseenSeats, SupposedCheckout } from './ledger/queries/forecast.ts';
export type { MatchingRules, PolicyExplanation, ServingPool } from './ledger/queries/policy-explanation.ts';
export type { PolicyDenial, PolicyPreview } from './ledger/queries/policy-report.ts';
export type { DeniedAttempt } from './ledger/queries/shown-denial.ts';
export { addLicenses, type DroppedLicense, type LicenseAddition } from './license/add-licenses.ts';
export { compareVersions } from './license/feature-versions.ts';
export type { License, LicenseFeature, LicenseServer, Terms } from './license/license.ts';
export type { SuppliedFeature } from './license/packages.ts';
export { parseLicense, parseTerms } from './license/parse-license.ts';
export type { Period } from './license/period.ts';
export { hostBindingOf, isHost } from './license/servers/host-binding.ts';
export { type HostFacts, hostIdOf } from './license/servers/host-id.ts';
export { checkServerIdentity, type ServerIdentity } from './license/servers/server-identity.ts';
export {
  type LicenseSigner,
  licenseHash,
  type SignLicenseOptions,
  signLicense,
  type UnsignedLicense,
  verifyLicense,
} from './license/sign-license.ts';
export { type SeatStep, type SeatTimeline, seatTimelines } from './license/timeline/seat-timelines.ts';
export { type TimelineLoss, timelineLosses } from './license/timeline/timeline-losses.ts';
export { describeLoss, describeTimeline, type TimelineTextOptions } from './license/timeline/timeline-text.ts';
export { featureEndMs, featureStartMs } from './license/validity.ts';
export { joinLicenses, splitLicenses, type VerifiedLicenses, verifyLicenses } from './license/verify-license-set.ts';
export type { BorrowRule, PolicyDocument, PolicyRule, RequesterAttributes, RuleView } from './policy/document.ts';
export type { Price, PriceList } from './policy/prices.ts';
export type { DirectoryLookup } from './policy/user-groups.ts';
export type { UnsignedReason, UsageBreak, UsageBreakCode } from './usage/breaks.ts';
export type { AddedLine } from './usage/chain.ts';
export {
  checkUsage,
  type UsageCheckOptions,
  type UsageLines,
  type UsageVerdict,
} from './usage/check.ts';
export type { RecordedOrigin, RecordedSeats, UsageLine, UsageRecord, UsageRecordHead } from './usage/records.ts';
export type { UsageMoment } from './usage/signature-check.ts';
export type { Statement } from './usage/statement.ts';
export type { UsageHead } from './usage/usage-chain.ts';
