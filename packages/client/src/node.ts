/// <reference lib="esnext.disposable" preserve="true" />
/**
 * For products on Node: the servers of the site, stores in files, and this machine's host id.
 *
 * @packageDocumentation
 */
export { fileBorrowStore, fileLicenseStore } from './node/file-stores.ts';
export { hostHere } from './node/host-facts.ts';
export { parseServers } from './node/parse-servers.ts';
export { type ServersFromOptions, serversFrom } from './node/servers-from.ts';
export { thisMachine } from './node/this-machine.ts';
