// The ledger runs a borrow or a consumption once by its id, in whichever session. So each request has a new session,
// which ends with it.
import type { SeatAnswer, SeatRequest } from '@lic/protocol/internal/api';
import type { Conversation } from './conversation.ts';
import { credentialsOf } from './credentials.ts';
import { assertSatisfies, deniedError, firstRequest } from './first-request.ts';

export async function borrow(server: Conversation, request: SeatRequest<'borrow'>): Promise<SeatAnswer<'borrow'>> {
  const first = firstRequest(request, credentialsOf(server.nonce));
  const { claim } = credentialsOf(request.key);
  const reply = await server.ask({ t: 'borrow', ...first, borrow: claim }, 'borrowed', 'denied');
  if (reply.t === 'denied') throw deniedError(reply);
  await sayGoodbye(server, first.session, reply.epoch);
  assertSatisfies([reply.borrow], [request]);
  return { borrow: reply.borrow, token: reply.token, markMs: reply.borrow.sinceMs };
}

export async function consume(server: Conversation, request: SeatRequest<'consume'>): Promise<SeatAnswer<'consume'>> {
  const first = firstRequest(request, credentialsOf(server.nonce));
  const { claim } = credentialsOf(request.key);
  const reply = await server.ask({ t: 'consume', ...first, consumption: claim }, 'consumed', 'denied');
  if (reply.t === 'denied') throw deniedError(reply);
  await sayGoodbye(server, first.session, reply.epoch);
  assertSatisfies([reply.consumption], [request]);
  return reply.consumption;
}

export async function giveBack(server: Conversation, { key }: SeatRequest<'return'>): Promise<SeatAnswer<'return'>> {
  await server.ask({ t: 'return', borrow: credentialsOf(key).claim }, 'returned');
  return {};
}

export async function present(server: Conversation, { token }: SeatRequest<'present'>): Promise<SeatAnswer<'present'>> {
  await server.ask({ t: 'present', token }, 'presented');
  return {};
}

/**
 * Ends the session, which counts in the quota of its address. If that fails, the session ends after its hold, and the
 * answer is still valid.
 */
async function sayGoodbye(server: Conversation, session: string, epoch: number): Promise<void> {
  await server.ask({ t: 'goodbye', session, seq: 2, awaited: 2, attempt: 1, epoch }, 'done').catch(() => {});
}
