import {
  type Connection,
  type Frame,
  isLicError,
  LicError,
  type PeerId,
  type Runtime,
  type SignatureScheme,
} from '@lic/interfaces';
import {
  certificatePart,
  decodeControl,
  decodeHello,
  encodeBytes,
  encodeControl,
  encodeHello,
  frameTooLarge,
  frameType,
  type Hello,
  peerLimits,
  refuseSchema,
  shortKey,
  transcript,
} from './peer-frames.ts';
import { meetRival, type RivalConnection, type RivalHandler } from './rival-exchange.ts';
import { isOfTooOldRelease } from './rival-priority.ts';
import { peerTooOld } from './supported-releases.ts';

/** This server's side of a handshake. */
export interface HandshakeSelf {
  readonly publicKey: PeerId;
  readonly privateKeyPem: string;
  readonly bootId: string;
  /** The triad instance now, or null while forming. */
  instance(): string | null;
  /** Whether links from that key are accepted now. */
  isMember(peer: PeerId): boolean;
  /** Whether that process of a member is known to run a release that this one does not support. */
  isTooOld(peer: PeerId, bootId: string): boolean;
  /** The name of this server or of a member; undefined for any other key. */
  nameOf(peer: PeerId): string | undefined;
  /** Handles servers of other triad instances. Without a handler they are refused before any proof. */
  readonly rivals?: RivalHandler | undefined;
}

/** Options of a handshake. */
export interface HandshakeOptions {
  readonly runtime: Runtime;
  readonly scheme: SignatureScheme;
  readonly self: HandshakeSelf;
  readonly connection: Connection;
  /** The peer that was dialled; null on an accepted connection. */
  readonly dialled: PeerId | null;
  /** The first frame of an accepted connection, which has been read to tell a peer from a client. */
  readonly firstFrame?: Uint8Array;
  /** A probe sends no refusal, which the peer would report as that of a link. */
  readonly isProbe?: boolean;
  /** Aborts the handshake and closes the connection. */
  readonly signal?: AbortSignal;
}

/** A connection whose other end has proved its identity key, for this connection alone. */
export interface ProvenConnection {
  readonly connection: Connection;
  readonly peer: PeerId;
  readonly bootId: string;
  /** The triad instance that the peer named. */
  readonly instance: string | null;
  /** The instance that this side named. This side may have learned of another instance since. */
  readonly instanceSent: string | null;
  readonly isDialled: boolean;
  /** How long the handshake took, ms: at least one round trip. */
  readonly handshakeMs: number;
  /** Receives the connection's frames from now on, beginning with those that came meanwhile. */
  receive(receiver: (frame: Frame) => void): void;
}

/**
 * Authenticates both ends: each sends a hello with a fresh nonce, then its signature over both hellos
 * (docs/internals/server-protocol.md, Handshake). Rejects with a `LicError` whose `details.peer` is the claimed
 * identity. The connection is closed then, and the other side is sent the error's code, but not its message.
 */
export async function runHandshake(options: HandshakeOptions): Promise<ProvenConnection> {
  const { connection, runtime } = options;
  const inbox = new Inbox(connection, options.firstFrame);
  const limit = runtime.setTimer(peerLimits.handshakeMsMax, () => {
    inbox.fail(
      new LicError('HANDSHAKE_TIMEOUT', `The handshake did not complete within ${peerLimits.handshakeMsMax} ms.`),
    );
  });
  const abort = () =>
    inbox.fail(new LicError('HANDSHAKE_ABORTED', 'The handshake was canceled, because it is no longer needed.'));
  if (options.signal?.aborted) abort();
  else options.signal?.addEventListener('abort', abort, { once: true });
  try {
    return await exchange(options, inbox);
  } catch (error) {
    if (isLicError(error) && isSentToPeer(error.code) && options.isProbe !== true)
      connection.send(encodeControl(frameType.refuse, { code: error.code }));
    connection.close();
    throw error;
  } finally {
    limit.cancel();
    options.signal?.removeEventListener('abort', abort);
  }
}

async function exchange(
  { scheme, self, connection, dialled, runtime }: HandshakeOptions,
  inbox: Inbox,
): Promise<ProvenConnection> {
  const startedMs = runtime.monotonic();
  const mine = (to: PeerId): Hello => ({
    from: self.publicKey,
    to,
    nonce: Buffer.from(runtime.random(32)).toString('base64url'),
    bootId: self.bootId,
    instance: self.instance(),
  });
  const sendHello = (hello: Hello): Uint8Array => {
    const frame = encodeHello(hello);
    connection.send(frame);
    return frame;
  };

  let ours: Hello | undefined;
  let ourFrame: Uint8Array | undefined;
  if (dialled !== null) {
    ours = mine(dialled);
    ourFrame = sendHello(ours);
  }
  const theirFrame = await inbox.next();
  if (theirFrame[0] === frameType.refuse) {
    const refusal = refusedThere(theirFrame, dialled);
    if (dialled !== null && refusal.code === 'PEER_SAYS_SELF_CONNECTION') throw wrongKey(self.publicKey, dialled, self);
    throw refusal;
  }
  const theirs = decodeHello(theirFrame);
  checkSender(theirs, self, dialled);
  if (theirs.to !== self.publicKey) {
    // A refusal has room only for its code, so a hello tells the member which server its address has led to.
    if (dialled === null) sendHello(mine(theirs.from));
    throw wrongReceiver(theirs, self);
  }
  // A meeting needs both instances in the hellos.
  const rivals = ours?.instance === null ? undefined : self.rivals;
  if (rivals === undefined && areRivals(self.instance(), theirs.instance)) throw otherInstance(theirs, self.instance());
  if (ours === undefined || ourFrame === undefined) {
    ours = mine(theirs.from);
    ourFrame = sendHello(ours);
  }

  const isInitiator = dialled !== null;
  const hellos = isInitiator ? [ourFrame, theirFrame] : [theirFrame, ourFrame];
  const certificate = certificatePart((isInitiator ? connection.remote : connection).certificateSha256);
  const agreed = [...hellos, ...certificate];
  const [ourRole, theirRole] = isInitiator
    ? (['initiator', 'responder'] as const)
    : (['responder', 'initiator'] as const);
  const prove = async (): Promise<void> => {
    connection.send(
      encodeBytes(frameType.proof, await scheme.sign(self.privateKeyPem, transcript(ourRole, ...agreed))),
    );
  };
  const check = async (): Promise<void> => {
    const frame = await inbox.next();
    if (frame[0] === frameType.refuse) throw refusedThere(frame, theirs.from);
    if (frame[0] !== frameType.proof)
      throw garbage('Expected an authentication message from the peer after its hello message.', theirs.from);
    if (await scheme.verify(theirs.from, transcript(theirRole, ...agreed), frame.subarray(1))) return;
    const orOpened = certificate.length > 0 ? ', or a proxy intercepts the TLS connection' : '';
    throw new LicError(
      'PROOF_INVALID',
      `The peer that claims to be ${shortKey(theirs.from)} failed to authenticate${orOpened}.`,
      {
        details: { peer: theirs.from },
      },
    );
  };
  const proveBoth = async (): Promise<void> => {
    // The responder proves itself first, together with its hello.
    if (isInitiator) await check();
    await prove();
    if (!isInitiator) await check();
  };
  if (rivals !== undefined && theirs.instance !== null && areRivals(ours.instance, theirs.instance)) {
    const rival: RivalConnection = {
      peer: theirs.from,
      instance: theirs.instance,
      isInitiator,
      send: (frame) => void connection.send(frame),
      next: () => inbox.next(),
      sign: (bytes) => scheme.sign(self.privateKeyPem, transcript(`${ourRole} offer`, ...agreed, bytes)),
      verify: (bytes, signature) =>
        scheme.verify(theirs.from, transcript(`${theirRole} offer`, ...agreed, bytes), signature),
    };
    const offer = await meetRival(rival, rivals, async () => {
      await proveBoth();
      if (isInitiator) inbox.frameBytesMax = peerLimits.meetingBytesMax;
    });
    throw isOfTooOldRelease(offer) ? tooOld(theirs, self) : otherInstance(theirs, ours.instance);
  }
  // A rival is met whatever its release, since both instances would grant otherwise.
  if (self.isTooOld(theirs.from, theirs.bootId)) throw tooOld(theirs, self);
  await proveBoth();
  inbox.assertNotFailed();
  return {
    connection,
    peer: theirs.from,
    bootId: theirs.bootId,
    instance: theirs.instance,
    instanceSent: ours.instance,
    isDialled: dialled !== null,
    handshakeMs: runtime.monotonic() - startedMs,
    receive: (receiver) => inbox.handOver(receiver),
  };
}

function checkSender(hello: Hello, self: HandshakeSelf, dialled: PeerId | null): void {
  const refuse = (code: string, message: string) => new LicError(code, message, { details: { peer: hello.from } });
  if (hello.from === self.publicKey) {
    throw hello.bootId === self.bootId
      ? refuse(
          'SELF_CONNECTION',
          "This server connected to itself, because another member's address points to this server. Correct that address.",
        )
      : refuse('SELF_CONNECTION', 'Another process claims to have the same identity key as this server.');
  }
  if (dialled !== null && hello.from !== dialled) throw wrongKey(hello.from, dialled, self);
  if (!self.isMember(hello.from)) {
    throw refuse('UNKNOWN_KEY', `The license lists no server with the key ${hello.from}.`);
  }
}

/** A dial has reached `found`. With a key that is unknown here, that may be a successor at the right address. */
function wrongKey(found: PeerId, dialled: PeerId, self: HandshakeSelf): LicError {
  const name = self.nameOf(found);
  const who = name ?? `A server with the unknown key ${shortKey(found)}`;
  const details = { peer: found, isKnown: name !== undefined };
  return new LicError('WRONG_KEY', `${who} responded instead of ${nameOrKey(dialled, self)}.`, { details });
}

function wrongReceiver({ from, to }: Hello, self: HandshakeSelf): LicError {
  const message = `${nameOrKey(from, self)} tried to reach ${nameOrKey(to, self)} at this server's address. Correct the address in its configuration.`;
  return new LicError('WRONG_RECEIVER', message, { details: { peer: from } });
}

function tooOld({ from }: Hello, self: HandshakeSelf): LicError {
  return peerTooOld({ id: from, name: nameOrKey(from, self) });
}

function nameOrKey(peer: PeerId, self: HandshakeSelf): string {
  return self.nameOf(peer) ?? shortKey(peer);
}

function areRivals(instance: string | null, other: string | null): boolean {
  return instance !== null && other !== null && instance !== other;
}

function otherInstance(hello: Hello, instance: string | null): LicError {
  const message = `The peer belongs to triad instance ${hello.instance}, but this server belongs to ${instance}. One of the two servers is using another triad's data directory.`;
  return new LicError('OTHER_INSTANCE', message, { details: { peer: hello.from } });
}

/** Codes that are sent to the other side, so that its administrator sees the cause as well. */
function isSentToPeer(code: string): boolean {
  return (
    !['HANDSHAKE_CLOSED', 'HANDSHAKE_ABORTED', 'HANDSHAKE_TIMEOUT'].includes(code) && !code.startsWith('PEER_SAYS_')
  );
}

const refusalHints: Readonly<Record<string, string>> = {
  UNKNOWN_KEY: " Its license lists no server with this server's key.",
  PEER_TOO_OLD: " It runs a release that no longer supports this server's release.",
};

function refusedThere(frame: Uint8Array, peer: PeerId | null): LicError {
  const { code } = decodeControl(refuseSchema, frame);
  const hint = refusalHints[code] ?? '';
  return new LicError(`PEER_SAYS_${code}`, `The peer rejected the connection: ${code}.${hint}`, { details: { peer } });
}

function garbage(message: string, peer: PeerId | null): LicError {
  return new LicError('FRAME_GARBAGE', message, { details: { peer } });
}

/** Reads a connection frame by frame, within bounds. Frames after the handshake are passed on to the link. */
class Inbox {
  frameBytesMax: number = peerLimits.controlBytesMax;
  readonly #connection: Connection;
  #frames: Uint8Array[] = [];
  #waiting: { resolve(frame: Uint8Array): void; reject(error: LicError): void } | undefined;
  #failure: LicError | undefined;

  constructor(connection: Connection, firstFrame: Uint8Array | undefined) {
    this.#connection = connection;
    if (firstFrame !== undefined) this.#take(firstFrame);
    connection.onFrame((frame) => this.#take(frame));
    connection.onClose((reason) =>
      this.fail(new LicError('HANDSHAKE_CLOSED', `Closed during the handshake: ${reason.message}`)),
    );
  }

  next(): Promise<Uint8Array> {
    const frame = this.#frames.shift();
    if (frame !== undefined) return Promise.resolve(frame);
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  fail(failure: LicError): void {
    this.#failure ??= failure;
    this.#waiting?.reject(this.#failure);
    this.#waiting = undefined;
  }

  assertNotFailed(): void {
    if (this.#failure !== undefined && this.#failure.code !== 'HANDSHAKE_CLOSED') throw this.#failure;
  }

  handOver(receiver: (frame: Frame) => void): void {
    const kept = this.#frames;
    this.#frames = [];
    for (const frame of kept) receiver(frame);
    this.#connection.onFrame(receiver);
  }

  #take(frame: Frame): void {
    if (this.#failure !== undefined) return;
    const refusal = refusalOf(frame, this.#frames.length, this.frameBytesMax);
    if (refusal !== undefined) this.fail(refusal);
    else if (this.#waiting === undefined) this.#frames.push(frame as Uint8Array);
    else {
      this.#waiting.resolve(frame as Uint8Array);
      this.#waiting = undefined;
    }
  }
}

function refusalOf(frame: Frame, waitingFrames: number, bytesMax: number): LicError | undefined {
  if (typeof frame === 'string') return garbage('Received a text frame during a peer handshake.', null);
  if (waitingFrames >= peerLimits.handshakeFramesMax)
    return garbage('Received too many frames during the handshake.', null);
  return frame.length > bytesMax ? frameTooLarge(frame.length, bytesMax) : undefined;
}
