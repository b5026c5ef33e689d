import type { Transport } from '@lic/interfaces';
import type { TransportLimits } from '@lic/replication/internal/in-memory';
import type { CapabilityManifest } from '../suite/manifest.ts';
import type { Cases } from '../suite/promise.ts';

/**
 * - `canAbort`: `abort` reaches the other side as `reset`.
 * - `seesOrderlyEnd`: `close` reaches the other side as `orderly`.
 * - `hasPorts`: addresses are `scheme://host:port`, and port 0 means any free one.
 * - `canHalfOpen`: silence of the other side ends a connection. Needs {@link TransportWorld.silentAddress}.
 * - `seesRefusal`: a dial to an address without a listener is `DIAL_REFUSED`. Browsers hide the cause from pages, so
 *   there it is `DIAL_FAILED`.
 * - `canHangDial`: a dial may hang. Needs {@link TransportWorld.hangingAddress}.
 * - `showsCertificate`: the listener presents a certificate.
 */
export type TransportCapability =
  | 'canAbort'
  | 'seesOrderlyEnd'
  | 'hasPorts'
  | 'canHalfOpen'
  | 'seesRefusal'
  | 'canHangDial'
  | 'showsCertificate';

/** Declares each {@link TransportCapability} of a transport. */
export type TransportCapabilities = CapabilityManifest<TransportCapability> & {
  /**
   * The world can split and cut the stream of bytes, and has the address of a killed listener. Needs
   * {@link TransportWorld.relay} and {@link TransportWorld.abandonedAddress}. Default: false.
   */
  readonly canInjectFaults?: boolean;
  /** The transport runs on Node, and each connection has a handle that keeps the process alive. Default: false. */
  readonly keepsProcessAlive?: boolean;
};

/** Forwards the bytes of connections to a listener, and back. A case changes its settings at any time. */
export interface TransportRelay {
  /** The address to dial. */
  readonly address: string;
  /** The receiver gets at most this many bytes in one read. Initially infinite. */
  pieceBytes: number;
  /** The relay counts this down for each byte that it forwards, and at 0 drops the connection. Initially infinite. */
  cutAfterBytes: number;
}

/** The environment of one test. */
export interface TransportWorld {
  /** A transport for the side that dials. */
  dialer(limits: Partial<TransportLimits>): Transport;
  /** A transport for the side that listens. */
  acceptor(limits: Partial<TransportLimits>): Transport;
  /** Returns an unused address to listen on: `tcp://127.0.0.1:0`, or a new path each time. */
  freeAddress(): string;
  /** Advances time until `promise` settles, and settles like it. Rejects after a timeout. */
  run<Value>(promise: Promise<Value>): Promise<Value>;
  /** Capability `canHalfOpen`: an address that accepts a dial, and from then on sends nothing and answers no probe. */
  silentAddress?(): Promise<string>;
  /** Capability `canHangDial`: an address at which a dial is neither accepted nor refused. */
  hangingAddress?(): Promise<string>;
  /** Capability `canInjectFaults`: starts a relay to the listener at `address`. */
  relay?(address: string): Promise<TransportRelay>;
  /** Capability `canInjectFaults`: the address of a listener that was killed, and so could not clean up. */
  abandonedAddress?(): Promise<string>;
  dispose?(): Promise<void>;
}

/** Runs `body` in a new world and disposes of it. */
export type WithWorld = <Value>(body: (world: TransportWorld) => Promise<Value>) => () => Promise<Value>;

/** The context of every group of cases. */
export interface CaseContext {
  readonly cases: Cases;
  readonly capabilities: TransportCapabilities;
  readonly withWorld: WithWorld;
}
