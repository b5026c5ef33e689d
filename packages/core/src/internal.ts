// Code that only lic's own packages use. It may change in any version.
// Every client loads what it uses of this entry point, so the ledger and the policy's rules have their own.

export { hmacSha256 } from '#crypto';
export {
  type BorrowTokenFields,
  borrowTimeMs,
  signBorrowToken,
  verifyBorrowToken,
  verifyPresentedToken,
  withoutLicenses,
} from './borrow/borrow-token.ts';
export { isSameHostName } from './borrow/host-name.ts';
export { type Access, accessProofOf, type ProofBinding } from './credentials/access-proof.ts';
export { claimAt, nameIn, whyNoRole } from './credentials/claims.ts';
export { pastedSecret } from './credentials/pasted-secret.ts';
export {
  formatPersonalKey,
  hasPersonalKey,
  type PersonalKey,
  parsePersonalKey,
  personalPublicKeyOf,
  personalSecretBytes,
  personalSecretOf,
} from './credentials/personal-key.ts';
export { adminKeyOf } from './crypto/admin-key.ts';
export { decodeBase64url, encodeBase64url } from './crypto/base64.ts';
export { schemeForPrivateKey } from './crypto/signature.ts';
export { readVendorKeys } from './crypto/vendor-keys.ts';
export {
  adminNamePattern,
  adminRoles,
  hasPermission,
  mayActAs,
  type Permission,
} from './ledger/contract/admin-roles.ts';
export { endReasons } from './ledger/contract/end-reasons.ts';
export { ledgerLimits } from './ledger/contract/limits.ts';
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
export { type HostFactKind, hostFactHashes, hostFactKinds } from './license/servers/host-binding.ts';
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
export { ignoresUserCase, policyLimits, ruleText } from './policy/document.ts';
export { contentOf, jsonSchemaOf, type Operation, openApiDocument } from './schema/openapi.ts';
export { withoutSchemaKey } from './schema/schema-key.ts';
export { inWords, parseBySchema, schemaProblems } from './schema/schema-words.ts';
export { defaultSettings, defaultTiming, timingProfiles } from './server-defaults.ts';
export { allSteps } from './steps/all-steps.ts';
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
