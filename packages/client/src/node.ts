/// <reference lib="esnext.disposable" preserve="true" />
/**
 * For products on Node: a client that follows the customer's setting, stores in files, and this machine's host id.
 *
 * @packageDocumentation
 */
export { fileBorrowStore, fileLicenseStore } from './node/file-stores.ts';
export { hostHere } from './node/host-facts.ts';
export { parseServers } from './node/parse-servers.ts';
export { type ServersFromOptions, serversFrom } from './node/servers-from.ts';
export { thisMachine } from './node/this-machine.ts';
export { createClient } from './sources/node-client.ts';
export type { NodeClientOptions, SourceOptions } from './sources/node-options.ts';
export { parseSetting, type Setting } from './sources/setting.ts';
