// Code that only lic's own packages use. It may change in any version.

export { claimAt, nameIn, whyNoRole } from './credentials/claims.ts';
export { pastedSecret } from './credentials/pasted-secret.ts';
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
} from './hosting/personal-key.ts';
export { storedExplanation } from './ledger/contract/denial-wording.ts';
export { frozenWaitVersion, oldestReleaseFor } from './ledger/contract/ledger-versions.ts';
export { blamesQueue, refusalError, wordedRefusal, wordedText } from './ledger/contract/legacy-wording.ts';
export type { SeatsAtEnd, SurplusView } from './ledger/contract/views.ts';
export type { Holding, HoldingViews, Shortage } from './ledger/queries/holdings.ts';
export { describeOpeningTimes, durationText } from './ledger/queries/opening-text.ts';
export type { OpeningTimes, OpeningViews } from './ledger/queries/opening-times.ts';
export { holdOf } from './ledger/terms/lease-bounds.ts';
export { cancellationMark, isCancellationMark } from './license/cancellation-mark.ts';
export { builtInFacts } from './license/servers/host-id.ts';
export { timelineLossesInSteps } from './license/timeline/timeline-losses.ts';
export { startText } from './license/validity.ts';
export { groupChangesInSteps } from './policy/group-changes.ts';
export { hostWarnings } from './policy/host-warnings.ts';
export { listedIssues } from './policy/issues.ts';
export { type LostRule, lostRules } from './policy/lost-rules.ts';
export { patternCount } from './policy/patterns.ts';
export { reorderedReservations } from './policy/reservation-order.ts';
export { StaleRules } from './policy/stale-rules.ts';
export { contentOf, jsonSchemaOf, type Operation, openApiDocument } from './schema/openapi.ts';
export { defaultSettings, defaultTiming, timingProfiles } from './server-defaults.ts';
