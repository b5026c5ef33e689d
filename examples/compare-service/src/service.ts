import { isUtf8 } from 'node:buffer';
import { type Client, isLicError, isSeatLost } from '@lic/client/node';
import { Hono } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import { requestId } from 'hono/request-id';
import type { Logger } from 'pino';
import * as z from 'zod';
import { type Comparison, type Difference, DocumentError } from './compare.ts';
import { licenseStatusOf } from './license-status.ts';

/** Bounds of a request. */
export const serviceLimits = { bodyBytesMax: 8 * 1024 * 1024, waitSecondsMax: 60, nameCharsMax: 128 } as const;

/** The header in which the authenticating proxy in front of the service names the user. */
const userHeader = 'x-forwarded-user';

const nameSchema = z.string().min(1).max(serviceLimits.nameCharsMax);

const requestSchema = z.strictObject({
  format: z.enum(['json', 'xml']),
  left: z.string(),
  right: z.string(),
  /** The project that the comparison is charged to. */
  project: nameSchema.optional(),
  /** Seconds to wait if all seats are in use, or the user has reached a limit. */
  waitSeconds: z.number().min(0).max(serviceLimits.waitSecondsMax).default(10),
});

/** Proxies send names in UTF-8, but Node reads headers as Latin-1. A garbled name would match no rule of the policy. */
function userOf(header = ''): string | undefined {
  const bytes = Buffer.from(header, 'latin1');
  return nameSchema.safeParse(isUtf8(bytes) ? bytes.toString() : header).data;
}

/** Dependencies of the service. */
export interface CompareServiceOptions {
  readonly client: Client<'compare'>;
  readonly logger: Logger;
  /** Computes outside the main thread. When `signal` aborts, it stops and rejects. */
  readonly compare: (comparison: Comparison, signal: AbortSignal) => Promise<Difference>;
}

/** The product. `POST /compare` holds a seat for its user during the operation. `/ready` and `/live` answer probes. */
export function createCompareService({ client, logger, compare }: CompareServiceOptions): Hono {
  const service = new Hono();
  const tooLarge = bodyLimit({
    maxSize: serviceLimits.bodyBytesMax,
    onError: (context) =>
      context.json({ code: 'TOO_LARGE', message: `The documents exceed ${serviceLimits.bodyBytesMax} bytes.` }, 413),
  });

  service.post('/compare', requestId(), tooLarge, async (context) => {
    const user = userOf(context.req.header(userHeader));
    if (user === undefined) {
      const message = `The header ${userHeader} must name the user, in 1 to ${serviceLimits.nameCharsMax} characters.`;
      return context.json({ code: 'NO_USER', message }, 401);
    }
    const body: unknown = await context.req.json().catch(() => undefined);
    const request = requestSchema.safeParse(body);
    if (!request.success) return context.json({ code: 'BAD_REQUEST', message: z.prettifyError(request.error) }, 400);
    const { project, waitSeconds, ...documents } = request.data;

    const difference = await client.withLicense('compare', ({ signal }) => compare(documents, signal), {
      user,
      project,
      label: context.get('requestId'),
      wait: waitSeconds * 1_000,
      signal: context.req.raw.signal,
    });
    return context.json(difference);
  });

  service.get('/live', (context) => context.text('ok'));
  service.get('/ready', (context) => {
    const { ready, state, error } = client.health();
    return context.json({ state, code: error?.code }, ready ? 200 : 503);
  });

  service.get('/', (context) =>
    context.text(
      `POST /compare {"format":"json"|"xml","left":"…","right":"…"} with the header ${userHeader}: one seat for each operation.\n`,
    ),
  );

  service.onError((error, context) => {
    if (error instanceof DocumentError)
      return context.json({ code: 'BAD_DOCUMENT', side: error.side, message: error.message }, 422);
    const status = licenseStatusOf(error);
    if (status === undefined) {
      logger.error(error);
      return context.json({ code: 'INTERNAL' }, 500);
    }
    if (status === 503) logger.warn(error);
    if (status !== 403) context.header('retry-after', '1');
    // Only the code is passed on: the details may name other users, or the license servers.
    return context.json({ code: isLicError(error) && !isSeatLost(error) ? error.code : 'SEAT_LOST' }, status);
  });
  return service;
}
