/**
 * The contracts of lic, and what all implementations share: errors, the escaping of untrusted text, and the readers of
 * what people type.
 *
 * @packageDocumentation
 */

export { type Cause, type TroubleCode, troubleCauseOf } from './cause.ts';
export { type HeapItem, IndexedHeap } from './collections/indexed-heap.ts';
export { SmallMap } from './collections/small-map.ts';
export {
  type Applied,
  absentIncarnation,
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
export {
  /** @deprecated Use `AddressRateLimiter` of `@lic/overload`. */
  AddressPace,
  /** @deprecated Use `limits.rates` of `@lic/overload`. */
  addressPaceLimits,
  /** @deprecated Use `FairQueue` of `@lic/overload`. */
  FairLine,
  /** @deprecated Use `LowPriorityScheduler` and `ConcurrencyLimiter` of `@lic/overload`. */
  FairTurns,
  /** @deprecated Use `LowPriorityScheduler` and `ConcurrencyLimiter` of `@lic/overload`. */
  type FairTurnsOptions,
  /** @deprecated Use `MemoryLimit` of `@lic/overload`. */
  MemoryLimit,
  /** @deprecated Use `limits.lowPriority` of `@lic/overload`. */
  restLimits,
  /** @deprecated Use `Concurrency` of `@lic/overload`. */
  type TurnShares,
} from './deprecated/overload.ts';
export type { Directory, DirectoryMember, GroupReading, UnreadableEntries } from './directory.ts';
export { type ErrorCode, errorCodes, type KnownErrorCode } from './error-codes.ts';
export { errorCode, errorMessage, isLicError, LicError, type LicErrorOptions, tooManyRequests } from './errors.ts';
export type { FileSystem, OpenFile, OpenMode } from './file-system.ts';
export { type BusyFileOptions, busyFileMsMax, retryWhileBusy } from './files/busy-file.ts';
export { bodyTooLarge, type HttpExchange, type HttpHandler, type ReadBodyOptions } from './http-exchange.ts';
export type {
  DeviceAuthorization,
  IdentityProvider,
  RedirectRequest,
  RedirectResponse,
  VerifiedToken,
} from './identity-provider.ts';
export { type DateReading, readDate } from './input/dates.ts';
export { doubtAboutNumber, readNumber } from './input/numbers.ts';
export { type DecodedText, decodeText, type Encoding, lineAt, unicodeText, withLineFeeds } from './input/text.ts';
export type { LogEntry, LogStore, LogWrite, SnapshotMeta, StoreContents, StoreDamage, Vote } from './log-store.ts';
export { type LogFields, type Logger, silentLogger } from './logger.ts';
export {
  type LookupFailure,
  type LookupListener,
  lookupFailureOf,
  lookupLimits,
  type ServerTimer,
  setServerTimer,
} from './name-lookup/lookup.ts';
export {
  fixedResolver,
  type HostAddress,
  type LookupOptions,
  NameCache,
  type Resolver,
} from './name-lookup/name-cache.ts';
export type { PeerChannel, PeerId, PeerLink, PeerNetwork } from './peer-network.ts';
export type { Processes, Runtime, Timer, TimerOptions } from './runtime.ts';
export type { SignatureScheme } from './signature-scheme.ts';
export type { StateMachine } from './state-machine.ts';
export {
  isTransient,
  /** @deprecated Use `isTransient`. */
  isTransient as isPassing,
  type SystemErrorKind,
  systemErrorKind,
} from './system-errors.ts';
export { plain, visible } from './text/hidden-characters.ts';
export { plural, pluralForm } from './text/plural.ts';
export { dayMs, hourMs, minuteMs } from './time/durations.ts';
export type {
  CloseKind,
  CloseReason,
  Connection,
  DialOptions,
  Frame,
  Listener,
  ListenOptions,
  RemoteEnd,
  Transport,
  TransportContext,
  TransportFactory,
} from './transport.ts';
