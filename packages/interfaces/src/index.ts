/**
 * The contracts of lic, and the errors that all implementations share.
 *
 * @packageDocumentation
 */

export type { Cause, TroubleCode } from './cause.ts';
export {
  type Applied,
  type ConfiguredMember,
  type Consensus,
  type ConsensusContext,
  type ConsensusEvents,
  type ConsensusFactory,
  type ConsensusPeerStatus,
  type ConsensusState,
  type ConsensusStatus,
  type ConsensusTiming,
  commandBytesMax,
  type DiskConsensusContext,
  type Formation,
  type LocalLogStatus,
  type Member,
  type PeerHistory,
  type ProposeOptions,
  type SharedConsensus,
  type SharedJoin,
  sharedIncarnation,
} from './consensus.ts';
export { consensusErrors } from './consensus-errors.ts';
export type { Directory, DirectoryMember, GroupReading, UnreadableEntries } from './directory.ts';
export type { ErrorCode, KnownErrorCode } from './error-codes.ts';
export { errorCode, errorMessage, isLicError, LicError, type LicErrorOptions } from './errors.ts';
export type { FileSystem, OpenFile, OpenMode } from './file-system.ts';
export type { HttpExchange, HttpHandler, ReadBodyOptions } from './http-exchange.ts';
export type {
  DeviceAuthorization,
  IdentityProvider,
  RedirectRequest,
  RedirectResponse,
  VerifiedToken,
} from './identity-provider.ts';
export type {
  LogEntry,
  LogStore,
  LogWrite,
  LostEntries,
  SnapshotMeta,
  StoreContents,
  StoreDamage,
  Vote,
} from './log-store.ts';
export { type LogFields, type Logger, silentLogger } from './logger.ts';
export { type LookupFailure, type LookupListener, type LookupOptions, lookupFailureOf } from './name-lookup.ts';
export type { PeerChannel, PeerId, PeerLink, PeerNetwork } from './peer-network.ts';
export type { Processes, Runtime, Timer, TimerOptions } from './runtime.ts';
export type { SignatureScheme } from './signature-scheme.ts';
export type { StateMachine } from './state-machine.ts';
export type {
  CloseKind,
  CloseReason,
  Connection,
  DialOptions,
  Frame,
  Listener,
  ListenOptions,
  RemoteEnd,
  RequestedHost,
  Transport,
  TransportContext,
  TransportFactory,
} from './transport.ts';
