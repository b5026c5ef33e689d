/**
 * A license server composed from contracts: give it transports, a consensus engine, a log store, an identity and a
 * signed license. It names no concrete plug-in.
 *
 * @packageDocumentation
 */

export { inSlices } from './admin/slices.ts';
export type { Alert, AlertChannel, AlertOptions } from './alerts/alert-options.ts';
export { type Restored, type RestoreOptions, restoreDataFolder } from './backup/restore-data-folder.ts';
export type { ClientLimits } from './client-limits.ts';
export { clockRules } from './clock/license-time.ts';
export { createServer } from './create-server.ts';
export type { ServerMeter } from './metrics/server-meter.ts';
export type { ServerReadings } from './metrics/server-readings.ts';
export type { UsageReader } from './queries/usage-reader.ts';
export type { Server, ServerInspection } from './server.ts';
export type {
  CommonServerOptions,
  DiskServerOptions,
  HostLocks,
  ServerAddresses,
  ServerOptions,
  SharedServerOptions,
} from './server-options.ts';
export { SharedWork } from './status/shared-work.ts';
export { type ChainEnd, endAt, followers, nextReadable } from './usage/sound-lines.ts';
export { markOf, type UsageMark } from './usage/usage-mark.ts';
