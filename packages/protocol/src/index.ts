/**
 * The protocol between clients and servers: JSON text frames, with schemas that are also published as JSON Schema in
 * `schema/`. `docs/reference/protocol.md` explains it.
 *
 * @packageDocumentation
 */

export type { TroubleCode } from '@lic/interfaces';
export type { ControlRequest } from './admin-verbs.ts';
export type { AdminMessage, AdminRequest, ClientMessage } from './client-messages.ts';
export { decodeClientMessage } from './codec.ts';
export type { ErrorCode } from './codes.ts';
export type { NoticeCode } from './notice-codes.ts';
export { type NoticeOptions, notice } from './notices.ts';
export type { Query, QueryRequest, SummaryTable } from './query-verbs.ts';
export type { ErrorMessage, WelcomeMessage } from './server-messages.ts';
export { type ReportedTrouble, troubleCodeOf, troubleText } from './trouble.ts';
export type { Notice, NoticeSeverity, ServerState, StatusReport, WireDenial } from './values.ts';
