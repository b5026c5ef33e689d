export {
  type CrashLoss,
  createMemoryLogStore,
  createMemoryNetwork,
  type EndStall,
  type InjectedFault,
  type Latency,
  ListMachine,
  MemoryDisk,
  type MemoryLogStoreOptions,
  type MemoryNetwork,
  type MemoryNetworkOptions,
  type SeenAs,
  type TransportCosts,
  type TransportLimits,
} from '@lic/replication/internal/in-memory';
export {
  createVirtualWorld,
  type RunLimits,
  type SeededRandom,
  type VirtualClockOptions,
  type VirtualRuntime,
  type VirtualWorld,
} from '@lic/runtime/internal/virtual';
export { type ConsensusSuiteOptions, testConsensus } from './consensus-suite/consensus-suite.ts';
export type {
  ConsensusCapabilities,
  ConsensusCapability,
  ConsensusServer,
  ConsensusWorld,
} from './consensus-suite/consensus-world.ts';
export { createFaultControls, type Direction, type FaultControls } from './faulty-transport/fault-controls.ts';
export { faultyTransport } from './faulty-transport/faulty-transport.ts';
export type {
  LogStoreCapabilities,
  LogStoreCapability,
  LogStoreSubject,
  LogStoreSuiteOptions,
} from './log-store-suite/log-store-subject.ts';
export { testLogStore } from './log-store-suite/log-store-suite.ts';
export {
  createMemoryConsensusService,
  type MemoryConsensusService,
  type MemoryConsensusServiceOptions,
} from './memory-consensus/memory-consensus-service.ts';
export { type RateLimitOptions, rateLimitedTransport } from './rate-limited-transport/rate-limited-transport.ts';
export { testRuntime } from './runtime-suite/runtime-suite.ts';
export type {
  RuntimeCapabilities,
  RuntimeCapability,
  RuntimeSuiteOptions,
  RuntimeWorld,
} from './runtime-suite/runtime-world.ts';
export type {
  SignatureCapabilities,
  SignatureCapability,
  SignatureSuiteOptions,
} from './signature-suite/scheme-subject.ts';
export { testSignatureScheme } from './signature-suite/signature-suite.ts';
export type { CallFault, CallKind, DiskCall, DiskFaults, InjectedCallFault } from './simulated-disk/disk-faults.ts';
export { type DiskTiming, SimulatedDisk } from './simulated-disk/simulated-disk.ts';
export { type SectorLoss, SimulatedFile, type SyncPoint } from './simulated-disk/simulated-file.ts';
export { type CollectedCase, collectCases } from './suite/collected-cases.ts';
export type { CapabilityManifest } from './suite/manifest.ts';
export { casesWithoutMutant, type Mutant, missedBy } from './suite/mutants.ts';
export type { SuiteRunner } from './suite/suite-runner.ts';
export { type RealTransportWorldOptions, realTransportWorld } from './transport-suite/real-world.ts';
export { type TransportSuiteOptions, testTransport } from './transport-suite/transport-suite.ts';
export type {
  TransportCapabilities,
  TransportCapability,
  TransportRelay,
  TransportWorld,
} from './transport-suite/transport-world.ts';
export { type GeneratedInput, generatedInput } from './virtual/generated-input.ts';
