/** What only this repository's packages use. It may change in any release. */

export { adminText, type ProofScope, type UnsignedMessage, withProof } from './admin-proof.ts';
export { adminRequestSchema, controlRequestSchema, roleFor } from './admin-verbs.ts';
export { administrationAgent } from './administration-agent.ts';
export { type WantedReservations, withAllPools } from './all-pools.ts';
export {
  adminSchema,
  type BorrowMessage,
  type CheckoutMessage,
  type ConsumeMessage,
  goodbyeSchema,
  type HelloMessage,
  type ResumeMessage,
  resumeSchema,
  type SessionMessage,
  type StatusMessage,
} from './client-messages.ts';
export {
  decodeAdminRequest,
  decodeFields,
  decodeServerMessage,
  encodeClientMessage,
  encodeServerMessage,
  isLongerThan,
  type LongSender,
  prepareClientMessages,
  senderOfLong,
} from './codec.ts';
export { errorCodes } from './codes.ts';
export { commandWord } from './command-word.ts';
export { type ControlReason, controlReasonText } from './control-reasons.ts';
export { protocolLimits, protocolVersions } from './limits.ts';
export { negotiate } from './negotiate.ts';
export { afterNewInstance, afterRejoin, afterRepair, type NewInstance } from './next-steps/after-commands.ts';
export { nextSteps } from './next-steps/next-steps.ts';
export {
  type HistorySide,
  type HistorySituation,
  type InstanceSituation,
  oneInstance,
  type ServerSituation,
  serverSituationOf,
  soleSurvivor,
  type TriadSituation,
  type YieldingSituation,
} from './next-steps/situation.ts';
export { stepLines, stepLists, stepsText } from './next-steps/step-lists.ts';
export { type NoticeCodeEntry, noticeCodes } from './notice-codes.ts';
export {
  isLicenseNotice,
  mayBeAcknowledged,
  noticeAt,
  noticeLine,
  noticeText,
  publicNotice,
  withServerNotices,
} from './notices.ts';
export { policyTimeMs } from './policy-time.ts';
export { probeMessage } from './probe.ts';
export { queryLimits } from './query-limits.ts';
export { activityLimits, isPublicVerb, isQuery, summaryTables, tableFilter } from './query-verbs.ts';
export { type RecoveryRequest, recoveryRequestSchema } from './recovery-verbs.ts';
export { withRollbackLimit } from './rollback-limit.ts';
export type { ServerMessage } from './server-messages.ts';
export { serversVariable } from './servers-variable.ts';
export type { SignInRequest } from './sign-in-verbs.ts';
export {
  type ControlChange,
  type ControlHint,
  causeSchema,
  controlChangeSchema,
  denialSchema,
  endReasonSchema,
  id128Schema,
  type NextStep,
  nextStepSchema,
  noticeSchema,
  noticeSeverities,
  serverStateSchema,
  statusReportSchema,
  type WireConsumption,
  type WireGrant,
  type WireQueuePlace,
} from './values.ts';
export { isSignInRequest, maySend, rolesFor } from './verb-permissions.ts';
export { welcomeText } from './welcome-text.ts';
