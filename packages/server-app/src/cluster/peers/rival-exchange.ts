import { errorCode, isLicError, LicError, type PeerId } from '@lic/interfaces';
import * as z from 'zod';
import { type ConsumptionMark, consumptionLimits, consumptionMarkSchema } from './first-consumptions.ts';
import { decodeControl, encodeBytes, encodeControl, frameType } from './peer-frames.ts';
import {
  type RequestsAnswer,
  type RequestsQuestion,
  requestsAnswerSchema,
  requestsQuestionSchema,
} from './recorded-requests.ts';
import { isOfTooOldRelease, type Offer, offerSchema } from './rival-priority.ts';

/** The most records in one question. */
export const questionRecordsMax = 8;
/** Asks for the first consumptions from record `from` on, without the first `skip` of them. */
const consumptionsQuestionSchema = z.object({ from: z.int().min(1), skip: z.int().min(0) });
export type ConsumptionsQuestion = z.infer<typeof consumptionsQuestionSchema>;
const questionSchema = z.object({
  numbers: z.array(z.int().min(1)).max(questionRecordsMax),
  consumptions: consumptionsQuestionSchema.optional(),
  requests: requestsQuestionSchema.optional(),
});

/**
 * What a server has under the number of a usage record: its hash, or `absent` if its record is shorter, `deleted`, or
 * `later` if it can't tell yet.
 */
const recordMarkSchema = z.union([z.string().regex(/^[0-9a-f]{64}$/), z.enum(['absent', 'deleted', 'later'])]);
export type RecordMark = z.infer<typeof recordMarkSchema>;

/** What one instance can ask another about its usage record. */
export interface RecordQuestions {
  marksOf(numbers: readonly number[]): Promise<readonly RecordMark[]>;
  consumptionsOf(question: ConsumptionsQuestion): Promise<readonly ConsumptionMark[]>;
  /** Undefined from a release that knows no request ids. */
  requestsOf(question: RequestsQuestion): Promise<RequestsAnswer | undefined>;
}

/** The optional end of a meeting, in which the side that dialled compares usage records. Methods may reject. */
export interface RecordExchange extends RecordQuestions {
  ask(peer: PeerId, theirs: RecordQuestions): Promise<void>;
}

/** This server's side of a meeting with a server of another instance, which has proved its key. No method rejects. */
export interface RivalHandler {
  /** Without it, this server neither asks nor answers questions about usage records. */
  readonly records?: RecordExchange;
  /** The offer of the side that dialled, which is sent first. */
  open(): Promise<Offer>;
  /** The side that accepted receives the other side's offer, and returns its own offer. */
  answer(peer: PeerId, theirs: Offer): Promise<Offer>;
  /** The side that dialled has received the answer. */
  conclude(peer: PeerId, mine: Offer, theirs: Offer): void;
  /** A meeting begins. `instance` is that of the peer's hello. Returns what to call with the peer's offer. */
  begin?(peer: PeerId, instance: string): (theirs: Offer) => void;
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
 * Resolves to the other side's offer. Throws `OTHER_INSTANCE` if that side does not get so far, and `HANDSHAKE_ABORTED`.
 */
export async function meetRival(
  connection: RivalConnection,
  handler: RivalHandler,
  proveBoth: () => Promise<void>,
): Promise<Offer> {
  const { peer, instance, isInitiator } = connection;
  // The peer makes its offer only after this side's proof, so the offer is newer than this call.
  const onOffer = handler.begin?.(peer, instance);
  let theirs: Offer;
  try {
    await proveBoth();
    theirs = await exchangeOffers(connection, handler, onOffer);
  } catch (cause) {
    if (isLicError(cause, 'HANDSHAKE_ABORTED')) throw cause;
    // Anybody can dial this server, so only a process that answers at the peer's own address is reported.
    if (isInitiator && isLicError(cause, 'PROOF_INVALID')) handler.unproved(peer);
    const message = `The peer claims to belong to another triad instance, but failed to authenticate (${errorCode(cause)}).`;
    throw new LicError('OTHER_INSTANCE', message, { cause, details: { peer } });
  }
  const { records } = handler;
  if (records === undefined || isOfTooOldRelease(theirs)) return theirs;
  const questions = isInitiator ? records.ask(peer, questionsTo(connection)) : answerQuestions(connection, records);
  // Either side may close the connection now. The next meeting continues an unfinished comparison.
  await questions.catch(() => {});
  return theirs;
}

/** Each offer is signed, since somebody who forwards a handshake can change later frames. */
async function exchangeOffers(
  connection: RivalConnection,
  handler: RivalHandler,
  onOffer?: (theirs: Offer) => void,
): Promise<Offer> {
  const { peer } = connection;
  if (connection.isInitiator) {
    const mine = await handler.open();
    await send(connection, mine);
    const theirs = await receive(connection, offerSchema);
    onOffer?.(theirs);
    handler.conclude(peer, mine, theirs);
    return theirs;
  }
  const theirs = await receive(connection, offerSchema);
  onOffer?.(theirs);
  await send(connection, await handler.answer(peer, theirs));
  return theirs;
}

/** Answers until the other side ends the meeting, which it usually does without a question. */
async function answerQuestions(connection: RivalConnection, records: RecordExchange): Promise<void> {
  for (;;) {
    const { numbers, consumptions, requests } = await receive(connection, questionSchema);
    const consumed = consumptions && (await records.consumptionsOf(consumptions));
    const requested = requests && (await records.requestsOf(requests));
    await send(connection, { marks: await records.marksOf(numbers), consumed, requested });
  }
}

function questionsTo(connection: RivalConnection): RecordQuestions {
  return {
    async marksOf(numbers) {
      await send(connection, { numbers });
      const answerSchema = z.object({ marks: z.array(recordMarkSchema).length(numbers.length) });
      return (await receive(connection, answerSchema)).marks;
    },
    async consumptionsOf(consumptions) {
      await send(connection, { numbers: [], consumptions });
      const consumed = z.array(consumptionMarkSchema).max(consumptionLimits.inAnswerMax);
      return (await receive(connection, z.object({ consumed }))).consumed;
    },
    async requestsOf(requests) {
      await send(connection, { numbers: [], requests });
      return (await receive(connection, z.object({ requested: requestsAnswerSchema.optional() }))).requested;
    },
  };
}

async function send(connection: RivalConnection, message: Offer | object): Promise<void> {
  const text = JSON.stringify(message);
  const signature = Buffer.from(await connection.sign(Buffer.from(text))).toString('base64url');
  connection.send(encodeControl(frameType.offer, { text, signature }));
}

async function receive<Schema extends z.ZodType>(
  connection: RivalConnection,
  schema: Schema,
): Promise<z.infer<Schema>> {
  const frame = await connection.next();
  if (frame[0] !== frameType.offer)
    throw new LicError(
      'FRAME_GARBAGE',
      'Expected the other instance to send its signed status message after authenticating.',
    );
  const { text, signature } = decodeControl(signedOfferSchema, frame);
  const bytes = Buffer.from(text);
  if (!(await connection.verify(bytes, Buffer.from(signature, 'base64url'))))
    throw new LicError('PROOF_INVALID', 'The message from another instance has an invalid signature.');
  return decodeControl(schema, encodeBytes(frameType.offer, bytes));
}
