import { LicError } from '@lic/interfaces';
import type { ServerMessage, WireGrant } from '@lic/protocol/internal';
import type { SeatAnswer, SeatRequest } from '@lic/protocol/internal/api';
import { httpTiming } from '../timing.ts';
import { type Conversation, errorOf } from './conversation.ts';
import { credentialsOf } from './credentials.ts';
import { assertSatisfies, deniedError, firstRequest } from './first-request.ts';

type Held = SeatAnswer<'checkout'>;
type Queued = Pick<Extract<ServerMessage, { t: 'queued' }>, 'epoch' | 'place'>;
type Resumed = Extract<ServerMessage, { t: 'resumed' }>;

/**
 * Takes seats in a session of their own. A repeat takes nothing more, and extends their lease
 * (guarantee I5 Exactly once).
 */
export async function checkout(server: Conversation, request: SeatRequest<'checkout'>): Promise<Held> {
  const asked = [request, ...(request.more ?? [])];
  const found = await take(server, request, asked.length);
  if ('place' in found) assertSatisfies([found.place], asked);
  const held = 'place' in found ? await wait(server, request.key, found) : found;
  assertSatisfies(held.grants, asked);
  return held;
}

/**
 * Extends the lease, if all seats of the checkout are still there. Only a holder renews, so that also applies to seats
 * whose feature is not open (guarantee M5 Recovery).
 */
export async function renew(server: Conversation, { key }: SeatRequest<'renew'>): Promise<Held> {
  const found = await find(server, key);
  return 'place' in found ? wait(server, key, found) : heldOf(found.grants, found);
}

async function take(server: Conversation, request: SeatRequest<'checkout'>, features: number): Promise<Held | Queued> {
  const message = { t: 'checkout', ...firstRequest(request, credentialsOf(request.key)) } as const;
  const reply = await server.ask(message, 'granted', 'queued', 'denied', 'error');
  if (reply.t === 'denied') throw deniedError(reply);
  if (reply.t === 'queued') return reply;
  if (reply.t === 'granted') {
    const grants = [reply.grant, ...(reply.more ?? [])];
    if (grants.length === features) return heldOf(grants, reply);
  } else if (reply.code === 'ENDED') throw ended(reply);
  else if (reply.code !== 'SUPERSEDED') throw errorOf(reply);
  // The checkout was renewed before, or a part of it has ended. Only a resume shows which seats it holds.
  const found = await find(server, request.key);
  if ('place' in found) return found;
  if (found.grants.some(({ notOpen }) => notOpen)) throw notOpenYet();
  return heldOf(found.grants, found);
}

/** Resumes the session of a key, and returns its seats or its queue entry. */
async function find(server: Conversation, key: string): Promise<Resumed | Queued> {
  const reply = await resume(server, key);
  if (reply.t === 'error') throw ended(reply);
  const { grants, queue, epoch } = reply;
  if (queue[0] !== undefined) return { epoch, place: queue[0] };
  const end = grants.find(({ ending }) => ending !== undefined)?.ending ?? reply.ended[0];
  if (end !== undefined || grants.length === 0) throw ended(end ?? {});
  return reply;
}

/**
 * Ends the session with all its grants and queue entries. That also acknowledges grants that are ending
 * (guarantee L5 Ending grants).
 */
export async function checkin(server: Conversation, { key }: SeatRequest<'checkin'>): Promise<SeatAnswer<'checkin'>> {
  const reply = await resume(server, key);
  if (reply.t === 'error') return { grants: [] };
  const { grants, epoch } = reply;
  // The checkout took one number for each feature. The ledger remembers ended grants, since their numbers are still
  // awaited.
  const seq = Math.max(1, grants.length + reply.ended.length) + 1;
  await server.ask({ t: 'goodbye', session: credentialsOf(key).session, seq, awaited: 1, attempt: 1, epoch }, 'done');
  return { grants: grants.map(({ id }) => id) };
}

/** Every resume of a key's session is the same one, so none supersedes another. */
function resume(server: Conversation, key: string) {
  const { session, secret } = credentialsOf(key);
  return server.resume({ session, secret, epoch: 1, request: session, attempt: 1 });
}

/**
 * Waits for a seat for a quarter of the lease at most, so that most of the lease is left, and only a caller who asks
 * again keeps its position.
 */
async function wait(server: Conversation, key: string, { epoch, place: { position, untilMs } }: Queued): Promise<Held> {
  const { session } = credentialsOf(key);
  const beat = await server.send({ t: 'heartbeat', session, epoch, number: 1 }, 'heartbeatAnswer', 'heartbeatRefused');
  const forMs = beat.t === 'heartbeatAnswer' ? Math.min(beat.leaseMs / 4, httpTiming.queuedMsMax) : 0;
  const result = await server.notice(forMs, 'granted', 'denied');
  if (result?.t === 'granted') return heldOf([result.grant], result);
  if (result?.t === 'denied') throw deniedError(result);
  // Only sessions that are bound get freed seats (guarantee Q3 Queue order).
  server.stay(httpTiming.positionKeptMs);
  const message = `The checkout is at position ${position} in the queue. Send the request again to keep waiting.`;
  throw new LicError('QUEUED', message, { retryable: true, details: { position, untilMs } });
}

function heldOf(grants: readonly WireGrant[], { leaseExtensionMs = 0 }: Pick<Resumed, 'leaseExtensionMs'>): Held {
  return {
    leaseMs: Math.min(...grants.map(({ leaseMs }) => leaseMs)) + leaseExtensionMs,
    grants: grants.map(
      ({ leaseMs: _lease, reclaim: _reclaim, state: _state, checkoutSeq: _seq, notOpen: _notOpen, ...grant }) => grant,
    ),
  };
}

/** The caller may never have got these seats, and the lost servers may have given them away (guarantee M5 Recovery). */
function notOpenYet(): LicError {
  const message = 'The servers were recovered, and answer this request once its feature opens. Retry the request.';
  return new LicError('BUSY', message, { retryable: true, details: { reason: 'NOT_OPEN_YET' } });
}

function ended({ reason, note }: Partial<NonNullable<WireGrant['ending']>>): LicError {
  const what =
    reason === undefined
      ? 'No seats are checked out with this checkout key.'
      : `The checkout is no longer valid (${reason}). Stop using the seats, and check them in.`;
  return new LicError('ENDED', `${what} Use a new key for a new checkout.`, { details: { reason, note } });
}
