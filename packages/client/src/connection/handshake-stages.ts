import type { DialOptions } from '@lic/interfaces';

/** How far the handshake on a connection has come. */
export interface HandshakeProgress {
  stage: 'unanswered' | 'answered' | 'verified';
}

/** The options of a client's dial. A transport that chooses among several ways learns from `handshake` which one works. */
export interface ClientDialOptions extends DialOptions {
  readonly handshake?: Readonly<HandshakeProgress> | undefined;
}
