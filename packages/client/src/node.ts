/// <reference lib="esnext.disposable" preserve="true" />
/**
 * The license client for products on Node. Its {@link createClient} finds the customer's servers and license files,
 * runs the product's trial, and activates license keys. The module also has file stores, calls for installers, and this
 * machine's host id. Import it from `@lic/client/node`.
 *
 * @packageDocumentation
 */

export type { HostFacts, SeatsTaken } from '@lic/core';
export { serversVariable } from '@lic/protocol/internal';
export { type ActivateLicenseOptions, activateLicense } from './node/activation/activate-license.ts';
export type { Activation, ActivationCalls } from './node/activation/activation.ts';
export type { VendorProxy, VendorRequest } from './node/activation/vendor-request.ts';
export { fileBorrowStore, fileLicenseStore } from './node/file-stores.ts';
export { hostHere } from './node/host-facts.ts';
export { parseServers } from './node/parse-servers.ts';
export { type ServersFromOptions, serversFrom } from './node/servers-from.ts';
export { type InstallLicenseOptions, installLicense } from './node/sources/install-license.ts';
export { type ActivatingClient, createClient, type NodeClient } from './node/sources/node-client.ts';
export type { NodeClientOptions, SourceOptions } from './node/sources/node-options.ts';
export { parseSetting, type Setting } from './node/sources/setting.ts';
export { thisMachine } from './node/this-machine.ts';
