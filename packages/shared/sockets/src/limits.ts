import { LicError } from '@lic/interfaces';

/** Limits and timeouts of every connection; each has its unit in its name. */
export interface SocketLimits {
  /**
   * The maximum payload of one frame; text counts in UTF-8. Sending a larger frame throws, and receiving one closes the
   * connection with the kind `protocol`.
   */
  readonly frameBytesMax: number;
  /** `send` returns `false` while more than this is buffered. */
  readonly highWaterBytes: number;
  /** `drained` resolves once no more than this is buffered. */
  readonly lowWaterBytes: number;
  /** A send that makes the buffer larger than this ends the connection: `overrun`. */
  readonly sendBufferBytesMax: number;
  /**
   * The maximum number of open connections of a listener, unless `listen` sets another limit. Connections in their
   * handshake count.
   */
  readonly connectionsMax: number;
  /**
   * How long a dial may take, after the lookup of the name, until the other machine accepts the connection. If this is
   * given, the lookup gets as long, in place of 30 s.
   */
  readonly dialMsMax: number;
  /**
   * How long a dial may take in all, handshakes included: a busy server does handshakes one after the other. The
   * default is `dialMsMax` if that is given, and otherwise 60 s.
   */
  readonly handshakesMsMax: number;
  /**
   * How long an accepted connection may be silent before its handshake (TLS, WebSocket), and how long that may take.
   */
  readonly handshakeMsMax: number;
  /** How long `close` waits until the sent frames are written and the other side has closed as well. */
  readonly lingerMsMax: number;
  /** The longest silence before the other side is probed. The probe comes up to a quarter of this time earlier. */
  readonly pingAfterMs: number;
  /**
   * The duration of silence after which the connection ends with the kind `timeout`. It must be at least twice
   * `pingAfterMs`, and is detected at most `pingAfterMs` late.
   */
  readonly silenceMsMax: number;
}

export const socketDefaults: SocketLimits = {
  frameBytesMax: 16 * 1024 * 1024,
  highWaterBytes: 256 * 1024,
  lowWaterBytes: 64 * 1024,
  sendBufferBytesMax: 32 * 1024 * 1024,
  connectionsMax: 50_000,
  // Clients have a shorter limit of their own, which grows where machines are busy.
  dialMsMax: 20_000,
  handshakesMsMax: 60_000,
  handshakeMsMax: 5_000,
  lingerMsMax: 1_000,
  // Even the earliest probe comes later than a client's next heartbeat with the default lease.
  pingAfterMs: 20_000,
  silenceMsMax: 60_000,
};

/** Throws `FRAME_TOO_LARGE` for a frame that can't be sent to `remote`. */
export function checkFrameSize(payloadBytes: number, { frameBytesMax }: SocketLimits, remote: string): void {
  if (payloadBytes > frameBytesMax)
    throw new LicError(
      'FRAME_TOO_LARGE',
      `a frame of ${payloadBytes} bytes can't be sent to ${remote}: it exceeds frameBytesMax, ${frameBytesMax}`,
      { details: { payloadBytes, frameBytesMax } },
    );
}

/**
 * Fills in the defaults. Throws `OPTION_INVALID` if limits contradict each other; `transport` is named in the message.
 */
export function limitsOf(transport: string, options: Partial<SocketLimits>): SocketLimits {
  const invalid = (message: string): LicError =>
    new LicError('OPTION_INVALID', `options of the ${transport} transport: ${message}`);
  const names = Object.keys(socketDefaults) as (keyof SocketLimits)[];
  const given = { ...options, handshakesMsMax: options.handshakesMsMax ?? options.dialMsMax };
  const limits: Record<keyof SocketLimits, number> = { ...socketDefaults };
  for (const name of names) limits[name] = given[name] ?? socketDefaults[name];
  for (const name of names)
    if (!Number.isSafeInteger(limits[name]) || limits[name] < (name === 'lowWaterBytes' ? 0 : 1))
      throw invalid(`${name} is ${limits[name]}, but must be a positive integer`);
  const { lowWaterBytes, highWaterBytes, sendBufferBytesMax, pingAfterMs, silenceMsMax } = limits;
  if (lowWaterBytes > highWaterBytes || highWaterBytes > sendBufferBytesMax)
    throw invalid('lowWaterBytes ≤ highWaterBytes ≤ sendBufferBytesMax is required');
  if (silenceMsMax < 2 * pingAfterMs) throw invalid('silenceMsMax must be at least twice pingAfterMs');
  return limits;
}
