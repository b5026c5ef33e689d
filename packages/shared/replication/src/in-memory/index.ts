// What replicas need to run in one process, for lic's own packages. Users import it from `@lic/testkit`.
export { ListMachine } from './list-machine.ts';
export { type CrashLoss, type EndStall, type InjectedFault, MemoryDisk } from './log-store/memory-disk.ts';
export { createMemoryLogStore, MemoryLogStore, type MemoryLogStoreOptions } from './log-store/memory-log-store.ts';
export { CloseEvent } from './network/close-event.ts';
export type { TransportCosts } from './network/memory-connection.ts';
export {
  createMemoryNetwork,
  type Latency,
  type MemoryNetwork,
  type MemoryNetworkOptions,
  memoryLimits,
  type SeenAs,
} from './network/memory-network.ts';
export type { TransportLimits } from './network/transport-limits.ts';
