import { errorCode, isLicError, LicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';
import { decodeControl, encodeBytes, encodeControl, frameType } from './peer-frames.ts';
import { type Offer, offerSchema } from './rival-priority.ts';

/** This server's side of a meeting with a server of another instance, which has proved its key. No method rejects. */
export interface RivalHandler {
  /** The offer of the side that dialled, which is sent first. */
  open(): Promise<Offer>;
  /** The side that accepted receives the other side's offer, and returns its own offer. */
  answer(peer: PeerId, theirs: Offer): Promise<Offer>;
  /** The side that dialled has received the answer. */
  conclude(peer: PeerId, mine: Offer, theirs: Offer): void;
  /** Either side has the other's offer. `instance` is that of its hello. */
  seen?(peer: PeerId, instance: string, theirs: Offer): void;
  /** Another instance answers at the peer's address, and does not prove its key. */
  unproved(peer: PeerId): void;
}

/** A connection whose hellos name different instances. */
export interface RivalConnection {
  readonly peer: PeerId;
  /** The peer's instance. */
  readonly instance: string;
  readonly isInitiator: boolean;
  send(frame: Uint8Array): void;
  next(): Promise<Uint8Array>;
  /**
   * Signs and verifies bytes together with the handshake, so that they count for this connection and direction only.
   */
  sign(bytes: Uint8Array): Promise<Uint8Array>;
  verify(bytes: Uint8Array, signature: Uint8Array): Promise<boolean>;
}

const signedOfferSchema = z.strictObject({ text: z.string(), signature: z.base64url() });

/**
 * Lets both sides prove their keys, and then exchanges their offers (docs/internals/server-protocol.md, Handshake).
 * Throws `OTHER_INSTANCE` if the other side does not get that far, and `HANDSHAKE_ABORTED`.
 */
export async function meetRival(
  connection: RivalConnection,
  handler: RivalHandler,
  proveBoth: () => Promise<void>,
): Promise<void> {
  const { peer, isInitiator } = connection;
  try {
    await proveBoth();
    await exchangeOffers(connection, handler);
  } catch (cause) {
    if (isLicError(cause, 'HANDSHAKE_ABORTED')) throw cause;
    // Anybody can dial this server, so only a process that answers at the peer's own address is reported.
    if (isInitiator && isLicError(cause, 'PROOF_INVALID')) handler.unproved(peer);
    const message = `The peer claims to belong to another triad instance, but has not proved it (${errorCode(cause)}).`;
    throw new LicError('OTHER_INSTANCE', message, { cause, details: { peer } });
  }
}

/** Each offer is signed, since somebody who forwards a handshake can change later frames. */
async function exchangeOffers(connection: RivalConnection, handler: RivalHandler): Promise<void> {
  const { peer, instance } = connection;
  if (connection.isInitiator) {
    const mine = await handler.open();
    await send(connection, mine);
    const theirs = await receive(connection);
    handler.seen?.(peer, instance, theirs);
    handler.conclude(peer, mine, theirs);
  } else {
    const theirs = await receive(connection);
    handler.seen?.(peer, instance, theirs);
    await send(connection, await handler.answer(peer, theirs));
  }
}

async function send(connection: RivalConnection, offer: Offer): Promise<void> {
  const text = JSON.stringify(offer);
  const signature = Buffer.from(await connection.sign(Buffer.from(text))).toString('base64url');
  connection.send(encodeControl(frameType.offer, { text, signature }));
}

async function receive(connection: RivalConnection): Promise<Offer> {
  const frame = await connection.next();
  if (frame[0] !== frameType.offer) throw new LicError('FRAME_GARBAGE', 'Expected an offer after the proof.');
  const { text, signature } = decodeControl(signedOfferSchema, frame);
  const bytes = Buffer.from(text);
  if (!(await connection.verify(bytes, Buffer.from(signature, 'base64url'))))
    throw new LicError('PROOF_INVALID', 'The offer of another instance has a wrong signature.');
  return decodeControl(offerSchema, encodeBytes(frameType.offer, bytes));
}
