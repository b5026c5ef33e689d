import { type Access, accessProofOf } from '@lic/core/internal';
import {
  type Connection,
  errorCode,
  errorMessage,
  type Frame,
  isLicError,
  LicError,
  type LookupListener,
  type Runtime,
  type Transport,
} from '@lic/interfaces';
import type { ErrorMessage, WelcomeMessage } from '@lic/protocol';
import { decodeServerMessage, encodeClientMessage, protocolVersions, type ServerMessage } from '@lic/protocol/internal';
import { type AnswerTimeout, setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import { ClientError } from '../errors/errors.ts';
import { stallAdvice, stalledState } from '../errors/stall-advice.ts';
import { base64url } from '../logic/entropy.ts';
import type { KnownLicenses } from '../logic/grants/known-license.ts';
import type { LinkFailure } from '../logic/inputs.ts';
import type { ClientDialOptions, HandshakeProgress } from './handshake-stages.ts';
import { answerProcessCheck } from './process-checks.ts';
import { type Send, sendSigned } from './send-signed.ts';
import { checkCertificate, type Trust } from './trust.ts';

export interface HandshakeParts {
  readonly runtime: Runtime;
  readonly transport: Transport;
  readonly trust: Trust;
  /** Name and version of the library or tool, for the server's log. */
  readonly agent: string;
  /** Timeout for connecting and the handshake together, ms. The lookup of the name does not count. */
  readonly timeoutMs: number;
  /**
   * Replaces `timeoutMs` once the connection is accepted, because a server with many new clients queues their
   * handshakes. Default: `timeoutMs`.
   */
  readonly acceptedTimeoutMs?: number;
  readonly keepAlive: boolean;
  readonly signal: AbortSignal;
  readonly onAccepted?: () => void;
  readonly onLookup?: LookupListener;
  /** For hosted seats: what the hello proves. */
  readonly access?: Access | undefined;
  /** The last receipt from any of the servers. */
  readonly receipt?: string | undefined;
}

/** A connection to a verified server. Messages wait until {@link OpenedConnection.receive} is called. */
export interface OpenedConnection {
  readonly connection: Connection;
  readonly welcome: WelcomeMessage;
  /** The licenses that name the server; none where any server is trusted. */
  readonly licenses: KnownLicenses;
  readonly send: Send;
  /** Sets the receiver. A message that can't be read ends the connection. */
  receive(receiver: (message: ServerMessage) => void): void;
}

/**
 * Dials `address`, sends the hello and verifies the welcome. Throws the transport's errors, `SERVER_NOT_TRUSTED`,
 * `PROTOCOL_UNSUPPORTED`, `ACCESS_REFUSED`, `TIMEOUT` or `HANDSHAKE_FAILED`, and closes the connection.
 */
export async function openConnection(address: string, parts: HandshakeParts): Promise<OpenedConnection> {
  const { runtime, transport, trust, agent, timeoutMs, acceptedTimeoutMs = timeoutMs, keepAlive, signal } = parts;
  const limit = new AbortController();
  const giveUp = (): void => limit.abort(signal.reason);
  let isAccepted = false;
  const giveUpAfter = (msMax: number, waitedMs = 0): AnswerTimeout =>
    setAnswerTimeout(
      runtime,
      msMax - waitedMs,
      (advice) => {
        const reason = isAccepted ? stalled(address, msMax) : unanswered(address, msMax);
        limit.abort(new ClientError('TIMEOUT', advice + reason));
      },
      { keepAlive },
    );
  let timer = giveUpAfter(timeoutMs);
  const onAccepted = (): void => {
    isAccepted = true;
    timer.cancel();
    timer = giveUpAfter(acceptedTimeoutMs, timer.waitedMs());
    parts.onAccepted?.();
  };
  const onLookup: LookupListener = (state) => {
    timer.cancel();
    if (state === 'resolved') timer = giveUpAfter(timeoutMs);
    parts.onLookup?.(state);
  };
  signal.addEventListener('abort', giveUp);
  let connection: Connection | undefined;
  try {
    signal.throwIfAborted();
    const handshake: HandshakeProgress = { stage: 'unanswered' };
    const dialOptions: ClientDialOptions = {
      signal: limit.signal,
      takesAnyCertificate: true,
      onAccepted,
      onLookup,
      handshake,
    };
    connection = await transport.dial(address, dialOptions);
    // A browser's transport does not call `onAccepted`.
    isAccepted = true;
    limit.signal.throwIfAborted();
    connection.setKeepAlive(keepAlive);
    const nonce = base64url(runtime.random(32));
    const inbox = new Inbox(connection);
    const self = runtime.processes?.self();
    connection.send(
      encodeClientMessage({
        t: 'hello',
        protocol: { min: protocolVersions.max, max: protocolVersions.max },
        nonce,
        agent,
        // Standbys are only asked if the leader can't be reached.
        relay: true,
        patient: true,
        receipt: parts.receipt,
        process: self,
        access: parts.access && proved(parts.access, nonce, connection, address),
        ...(trust.licenseHash === undefined ? {} : { licenseHash: trust.licenseHash }),
      }),
    );
    const text = await inbox.first(address, limit.signal);
    handshake.stage = 'answered';
    const welcome = readWelcome(text, address);
    const licenses = await trust.check(welcome, JSON.parse(text) as object, nonce);
    checkCertificate({ welcome, remote: connection.remote, dialled: address });
    if (welcome.bookings !== true) throw tooOld(address);
    limit.signal.throwIfAborted();
    handshake.stage = 'verified';
    const send = sendSigned(connection, welcome);
    const receive: OpenedConnection['receive'] = (receiver) =>
      inbox.receive((message) => {
        if (message.t !== 'checkProcesses') receiver(message);
        else if (self && runtime.processes) void send(answerProcessCheck(message, runtime.processes));
      });
    return { connection, welcome, licenses, send, receive };
  } catch (error) {
    connection?.abort();
    throw error;
  } finally {
    timer.cancel();
    signal.removeEventListener('abort', giveUp);
  }
}

const unanswered = (address: string, waitedMs: number): string =>
  `${address} did not answer within ${waitedMs / 1000} s. Check that the server is running and not blocked by a firewall.`;

const stalled = (address: string, waitedMs: number): string =>
  `${address} ${stalledState} within ${waitedMs / 1000} s. ${stallAdvice}`;

const tooOld = (address: string): ClientError =>
  new ClientError(
    'PROTOCOL_UNSUPPORTED',
    `The server at ${address} is too old for this program. Ask its administrator to upgrade it.`,
    { reason: 'SERVER_TOO_OLD' },
  );

/** The proof of a hello. The server is not verified yet, so the proof is valid only with the certificate shown. */
function proved(access: Access, nonce: string, { remote }: Connection, address: string): { id: string; proof: string } {
  const { certificateSha256 } = remote;
  if (certificateSha256 === undefined)
    throw new ClientError('ADDRESS_INVALID', `Hosted seats require TLS, but ${address} presented no certificate.`);
  return { id: access.id, proof: accessProofOf(access, { nonce, certificateSha256 }) };
}

/** Queues the frames of a new connection until there is a receiver. */
class Inbox {
  readonly #connection: Connection;
  readonly #frames: Frame[] = [];
  #onArrival: () => void = () => {};

  constructor(connection: Connection) {
    this.#connection = connection;
    connection.onFrame((frame) => {
      this.#frames.push(frame);
      this.#onArrival();
    });
  }

  first(address: string, signal: AbortSignal): Promise<string> {
    const hint = address.startsWith('tcp:') ? '. If the server uses TLS, start its address with tls://.' : '';
    return new Promise((resolve, reject) => {
      const take = (): void => {
        const frame = this.#frames.shift();
        this.#onArrival = () => {};
        if (typeof frame === 'string') resolve(frame);
        else reject(notAServer());
      };
      signal.addEventListener('abort', () => reject(signal.reason as Error), { once: true });
      this.#connection.onClose(({ message }) =>
        reject(new ClientError('HANDSHAKE_FAILED', `The connection closed during the handshake: ${message}${hint}`)),
      );
      if (this.#frames.length > 0) take();
      else this.#onArrival = take;
    });
  }

  receive(receiver: (message: ServerMessage) => void): void {
    const take = (frame: Frame): void => {
      const message = this.#read(frame);
      if (message !== undefined) receiver(message);
    };
    this.#connection.onFrame(take);
    for (const frame of this.#frames.splice(0)) take(frame);
  }

  /** Aborts the connection on an unreadable message, because that message may have announced the end of a grant. */
  #read(frame: Frame): ServerMessage | undefined {
    try {
      if (typeof frame === 'string') return decodeServerMessage(frame);
    } catch {
      // Handled like binary frames, below.
    }
    this.#connection.abort();
    return undefined;
  }
}

const notAServer = (): ClientError =>
  new ClientError(
    'HANDSHAKE_FAILED',
    'The server sent binary data instead of text. Is this the port of a license server?',
  );

function readWelcome(text: string, address: string): WelcomeMessage {
  let message: ServerMessage;
  try {
    message = decodeServerMessage(text);
  } catch (cause) {
    throw new ClientError(
      'HANDSHAKE_FAILED',
      `${address} is not responding like a license server: ${errorMessage(cause)}`,
      {},
      cause,
    );
  }
  if (message.t === 'welcome') return message;
  if (message.t === 'error') throw refusal(message, address);
  throw new ClientError('HANDSHAKE_FAILED', `${address} answered the hello with "${message.t}" instead of a welcome.`);
}

function refusal({ code, message, details }: ErrorMessage, address: string): LicError {
  // The refusal is unsigned, so it is not final, and its text is not the vendor's word.
  if (code === 'ACCESS_REFUSED')
    return new LicError(code, `${address} serves hosted seats, but did not accept a license key from this client.`, {
      retryable: true,
    });
  const known = code === 'PROTOCOL_UNSUPPORTED' ? code : 'HANDSHAKE_FAILED';
  return new ClientError(known, `${address} refused the connection: ${message}`, { ...details, code });
}

/** Whether an error of {@link openConnection}, after the dial was accepted, shows that no license server has answered. */
export function isForeignAnswer(error: unknown): boolean {
  if (isLicError(error, 'DIAL_FAILED')) return true;
  // A server's refusal has its own code among the details.
  return isLicError(error, 'HANDSHAKE_FAILED') && !('code' in error.details);
}

/** Converts an error of {@link openConnection} to an input for the logic. */
export function linkFailure(error: unknown): LinkFailure {
  const vendor = isLicError(error) && error.details['vendor'];
  return { code: errorCode(error), message: errorMessage(error), ...(typeof vendor === 'string' && { vendor }) };
}
