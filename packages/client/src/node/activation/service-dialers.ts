import type { Duplex } from 'node:stream';
import type { Runtime } from '@lic/interfaces';

/**
 * Replaces the sockets to the vendor's service for the clients on one runtime, so that the simulator can run them on
 * virtual time. A dialer resolves to a verified connection, which it must close when the signal aborts.
 */
export const serviceDialers = new WeakMap<Runtime, (signal: AbortSignal) => Promise<Duplex>>();
