import { decodeFields, protocolLimits, protocolVersions } from '@lic/protocol/internal';
import { type SeatVerb, seatVerbs } from '@lic/protocol/internal/api';
import type * as z from 'zod';
import { accessOf } from '../access.ts';
import { readFields } from '../body.ts';
import type { ApiContext } from '../exchanges.ts';
import { json } from '../responses.ts';
import type { Route } from '../route.ts';
import { checkin, checkout, renew } from './checkouts.ts';
import { borrow, consume, giveBack, present } from './claims.ts';
import { Conversation } from './conversation.ts';
import { goodbye, goodbyeVerb } from './goodbye.ts';

/** A row of `seatVerbs`. */
interface Declared<Request, Answer> {
  readonly description: string;
  readonly input: z.ZodObject & z.ZodType<Request>;
  readonly output: z.ZodType<Answer>;
}

/**
 * The routes for seats and units. Each request is a short connection of a client to the server, so all its rules and
 * limits apply.
 */
export function seatRoutes({ runtime, backend }: ApiContext): Route[] {
  const { accept } = backend;
  if (accept === undefined) return [];
  /** The hash from the last welcome, so that the next one leaves the license out. */
  let licenseHash: string | undefined;
  const greet = async (server: Conversation): Promise<void> => {
    const { nonce } = server;
    const hello = { t: 'hello', protocol: protocolVersions, nonce, agent: 'http', relay: true, licenseHash } as const;
    licenseHash = (await server.send(hello, 'welcome')).licenseHash ?? undefined;
  };
  const route = <Request, Answer>(
    verb: SeatVerb | 'goodbye',
    declared: Declared<Request, Answer>,
    carryOut: (server: Conversation, request: Request) => Promise<Answer>,
  ): Route => ({
    ...declared,
    method: 'post',
    path: `/api/v1/${verb}`,
    async answer(call) {
      const { caller } = await accessOf(backend, call.exchange);
      const request = await readFields(backend, call, {
        bytesMax: protocolLimits.messageBytesMax,
        decode: (text) => decodeFields<Request>(declared.input, text),
      });
      const server = new Conversation(runtime, { call, hasRole: caller.role !== null }, accept);
      const answer = greet(server).then(() => carryOut(server, request));
      return json(await call.afterYield(answer.finally(() => server.end())));
    },
  });
  return [
    route('checkout', seatVerbs.checkout, checkout),
    route('renew', seatVerbs.renew, renew),
    route('checkin', seatVerbs.checkin, checkin),
    route('goodbye', goodbyeVerb, goodbye),
    route('borrow', seatVerbs.borrow, borrow),
    route('return', seatVerbs.return, giveBack),
    route('present', seatVerbs.present, present),
    route('consume', seatVerbs.consume, consume),
  ];
}
