import { type Client, type Grant, isDenialError } from '@lic/client';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import * as z from 'zod';
import { type Comparison, type Difference, DocumentError } from './compare.ts';

/** Bounds of a request. */
export const serviceLimits = { bodyBytesMax: 8 * 1024 * 1024, waitSecondsMax: 60 } as const;

const requestSchema = z.strictObject({
  format: z.enum(['json', 'xml']),
  left: z.string(),
  right: z.string(),
  /** Seconds to wait in the queue if all seats are in use. Without it, the request is answered at once. */
  waitSeconds: z.number().min(0).max(serviceLimits.waitSecondsMax).default(0),
});

/** Dependencies of the service. */
export interface CompareServiceOptions {
  readonly client: Client;
  readonly feature: string;
  /** Computes outside the main thread. When `signal` aborts, it stops and rejects with the signal's reason. */
  readonly compare: (comparison: Comparison, signal: AbortSignal) => Promise<Difference>;
}

/**
 * The product. `POST /compare` holds a seat during the operation. It answers 429 with the denial's details if all seats
 * are in use, and 503 if no server is in control or the seat is lost.
 */
export function createCompareService({ client, feature, compare }: CompareServiceOptions): Hono {
  const service = new Hono();
  const tooLarge = bodyLimit({
    maxSize: serviceLimits.bodyBytesMax,
    onError: (context) =>
      context.json({ code: 'TOO_LARGE', message: `The documents exceed ${serviceLimits.bodyBytesMax} bytes.` }, 413),
  });

  service.post('/compare', tooLarge, async (context) => {
    const body: unknown = await context.req.json().catch(() => undefined);
    const request = requestSchema.safeParse(body);
    if (!request.success) return context.json({ code: 'BAD_REQUEST', message: z.prettifyError(request.error) }, 400);
    const { waitSeconds, ...documents } = request.data;
    const hungUp = context.req.raw.signal;
    const answer = async ({ signal: seatLost }: Grant): Promise<Response> => {
      try {
        return context.json(await compare(documents, AbortSignal.any([seatLost, hungUp])));
      } catch (error) {
        if (error !== seatLost.reason) throw error;
        return context.json({ code: 'SEAT_LOST', message: (error as Error).message }, 503);
      }
    };
    return client.withLicense(feature, answer, { wait: waitSeconds * 1_000, signal: hungUp });
  });

  service.get('/', (context) =>
    context.text(
      'POST /compare {"format":"json"|"xml","left":"…","right":"…","waitSeconds":0}: one seat for each operation.\n',
    ),
  );

  service.onError((error, context) => {
    if (isDenialError(error)) return context.json({ ...error.denial }, 429);
    if (error instanceof DocumentError)
      return context.json({ code: 'BAD_DOCUMENT', side: error.side, message: error.message }, 422);
    const code = (error as { readonly code?: unknown }).code;
    if (code === 'NO_QUORUM' || code === 'NO_SERVER' || code === 'BUSY') {
      context.header('retry-after', '1');
      return context.json({ code, message: error.message }, 503);
    }
    return context.json({ code: 'INTERNAL', message: error.message }, 500);
  });
  return service;
}
