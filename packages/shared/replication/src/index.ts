/**
 * Code shared by the consensus engines: applies a log to a state machine, and tracks proposals, read barriers and
 * handovers.
 *
 * @packageDocumentation
 */
export { Applier, type ApplierEvents } from './applier.ts';
export type { Engine, EngineEvents, EngineSetup } from './engine.ts';
export { EngineConsensus } from './engine-consensus.ts';
export { MemoryPeerHub, type MemoryPeerHubOptions } from './memory-peer-hub.ts';
