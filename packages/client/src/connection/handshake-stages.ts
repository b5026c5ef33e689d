import type { Connection } from '@lic/interfaces';

/** How far the handshake of each connection has come. One whose server has sent nothing has no entry. */
export const handshakeStages = new WeakMap<Connection, 'answered' | 'verified'>();
