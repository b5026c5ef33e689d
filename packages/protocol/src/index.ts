/**
 * The protocol between clients and servers: JSON text frames, with schemas that are also published as JSON Schema in
 * `schema/`. `docs/reference/protocol.md` explains it.
 *
 * @packageDocumentation
 */

export type { TroubleCode } from '@lic/interfaces';
export { adminContext, adminText, type ProofScope, withProof } from './admin-proof.ts';
export {
  adminRequestSchema,
  type ControlRequest,
  controlRequestSchema,
  roleFor,
} from './admin-verbs.ts';
export {
  type AdminMessage,
  type AdminRequest,
  acknowledgeSchema,
  adminSchema,
  type BorrowMessage,
  borrowSchema,
  type CheckoutMessage,
  type ClientMessage,
  type ConsumeMessage,
  cancelSchema,
  checkinSchema,
  checkoutSchema,
  clientMessageSchema,
  consumeSchema,
  goodbyeSchema,
  type HelloMessage,
  heartbeatSchema,
  helloSchema,
  presentSchema,
  type ResumeMessage,
  resumeSchema,
  returnSchema,
  type SessionMessage,
  type StatusMessage,
  statusSchema,
} from './client-messages.ts';
export {
  decodeAdminRequest,
  decodeClientMessage,
  decodeFields,
  decodeServerMessage,
  encodeClientMessage,
  encodeServerMessage,
  isLongerThan,
  type LongSender,
  prepareClientMessages,
  senderOfLong,
} from './codec.ts';
export { type ErrorCode, errorCodes } from './codes.ts';
export { commandWord } from './command-word.ts';
export { type ControlReason, controlReasonText } from './control-reasons.ts';
export { protocolLimits, protocolVersions } from './limits.ts';
export { negotiate, type VersionRange } from './negotiate.ts';
export { soleSurvivor } from './next-steps/situation.ts';
export { type NoticeCode, type NoticeCodeEntry, noticeCodes } from './notice-codes.ts';
export {
  isLicenseNotice,
  mayBeAcknowledged,
  type NoticeOptions,
  notice,
  noticeAt,
  noticeFromSentence,
  noticeLine,
  noticesOf,
  noticeText,
  publicNotice,
  withServerNotices,
} from './notices.ts';
export {
  activityLimits,
  isPublicVerb,
  isQuery,
  type Query,
  type QueryRequest,
  queryLimits,
  querySchema,
  type SummaryTable,
  summaryTables,
} from './query-verbs.ts';
export { type RecoveryRequest, recoveryRequestSchema } from './recovery-verbs.ts';
export {
  adminAnswerSchema,
  borrowedMessageSchema,
  consumedSchema,
  controlMessageSchema,
  deniedSchema,
  doneSchema,
  type ErrorMessage,
  endedSchema,
  endingSchema,
  errorSchema,
  grantedSchema,
  heartbeatAnswerSchema,
  heartbeatRefusedSchema,
  movingSchema,
  presentedSchema,
  queuedSchema,
  resumedSchema,
  returnedSchema,
  type ServerMessage,
  serverMessageSchema,
  statusAnswerSchema,
  type WelcomeMessage,
  welcomeSchema,
} from './server-messages.ts';
export { serversVariable } from './servers-variable.ts';
export type { SignInRequest } from './sign-in-verbs.ts';
export { type ReportedTrouble, troubleCodeOf, troubleText } from './trouble.ts';
export {
  type ControlChange,
  type ControlHint,
  causeSchema,
  consumptionSchema,
  controlChangeSchema,
  controlHintSchema,
  denialSchema,
  endReasonSchema,
  grantSchema,
  id128Schema,
  type NextStep,
  type Notice,
  type NoticeSeverity,
  nameSchema,
  nonceSchema,
  noticeSchema,
  noticeSeverities,
  queuePlaceSchema,
  type ServerState,
  type StatusReport,
  serverStateSchema,
  statusReportSchema,
  type WireBorrow,
  type WireConsumption,
  type WireDenial,
  type WireGrant,
  type WireQueuePlace,
} from './values.ts';
export { isSignInRequest, maySend, rolesFor } from './verb-permissions.ts';
export { welcomeContext, welcomeText } from './welcome-text.ts';
