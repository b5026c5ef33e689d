/**
 * A license server composed from contracts: give it transports, a consensus engine, a log store, an identity and a
 * signed license. It names no concrete plug-in.
 *
 * @packageDocumentation
 */

export { SharedWork } from '@lic/overload';
export type { UsageReader } from '@lic/usage';
export type { ClientLimits } from './edge/client-limits.ts';
export { createServer } from './lifecycle/factory.ts';
export type { Server, ServerInspection } from './lifecycle/public-interface.ts';
export type { ServerReadings } from './observe/metrics/server-readings.ts';
export type { Alert, AlertChannel, AlertOptions } from './options/alert-options.ts';
export type { CreateServerOptions } from './options/default-options.ts';
export type { DirectoryOptions } from './options/directory-options.ts';
export type { HostControls, ServerHost } from './options/server-host.ts';
export type { ServerMeter } from './options/server-meter.ts';
export type {
  CommonServerOptions,
  DiskServerOptions,
  HostLocks,
  Incident,
  IncidentSource,
  ServerAddresses,
  ServerOptions,
  SharedServerOptions,
} from './options/server-options.ts';
export type { SignInOptions } from './options/sign-in-options.ts';
export { type ChainEnd, followers } from './usage/hash-chain.ts';
