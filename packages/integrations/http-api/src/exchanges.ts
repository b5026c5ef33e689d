import { type HttpExchange, type HttpHandler, LicError } from '@lic/interfaces';
import { tooManyRequests } from '@lic/interfaces/internal';
import { ConcurrencyLimiter, LowPriorityScheduler, limits } from '@lic/overload';
import type { HttpApiFactory } from '@lic/protocol/api';
import { failureOf, refusalOf } from './responses.ts';

/** The context that a server passes to its plug-in. */
export type ApiContext = Parameters<HttpApiFactory>[0];

/** The context of a route besides the request. */
export interface Call {
  readonly exchange: HttpExchange;
  /**
   * Waits for a result, and then for this client's next time slice: many requests may have waited for the same result.
   */
  afterYield<Result>(result: Promise<Result>): Promise<Result>;
  /**
   * Runs a long wait. From then on the request counts as `queued`, and not against its other limit. Rejects with `BUSY`
   * if too many wait.
   */
  wait<Result>(work: () => Promise<Result>): Promise<Result>;
}

/** The requests that keep or free seats, and those by which a load balancer checks this server. */
const essentialTarget = /^\/(health|ready|api\/v1\/(renew|checkin|goodbye|return))(\?|$)/;

export type Routes = (request: Request, call: Call) => Response | Promise<Response>;

/**
 * Serves routes at low priority. Each event-loop iteration does one step for one HTTP client, such as beginning an
 * answer or sending a piece of it. So consensus and checkouts never wait for more than one step.
 */
export function serveAtLowPriority(
  context: ApiContext,
  routes: Routes,
  limitKeyOf = (address: string) => address,
): HttpHandler {
  const scheduler = new LowPriorityScheduler(context.runtime, limits.lowPriority.httpShare);
  const open = new ConcurrencyLimiter(limits.http.open, tooManyRequests);
  const essential = new ConcurrencyLimiter(limits.http.essential, tooManyRequests);
  const queued = new ConcurrencyLimiter(limits.http.queued, tooManyRequests);
  return (exchange) => {
    const key = limitKeyOf(exchange.address);
    const isEssential = essentialTarget.test(exchange.target);
    // Essential requests don't queue behind the other requests of their address.
    const nextSlice = () => scheduler.run(isEssential ? `${key} essential` : key, () => {});
    const answer = async (release: () => void): Promise<void> => {
      await nextSlice();
      if (exchange.signal.aborted) return;
      const wait: Call['wait'] = (work) =>
        queued.admit(key, () => {
          release();
          return work();
        });
      const response = await routes(requestOf(exchange), {
        exchange,
        afterYield: (result) => result.finally(nextSlice),
        wait,
      });
      await send(response, { ...context, exchange, nextSlice }).catch((error: unknown) => {
        context.logger.error('could not send an HTTP response', { err: error });
        exchange.abort();
      });
    };
    const untilReleased = () =>
      new Promise<void>((release, fail) => {
        void answer(release)
          .then(release, fail)
          .then(() => context.backend.release?.(exchange));
      });
    (isEssential ? essential : open).admit(key, untilReleased).catch((error: unknown) => {
      const { status, headers, bytes } = refusalOf(failureOf(error, context.logger));
      // Connections are accepted one per iteration, which slows down a client that asks again immediately.
      exchange.begin(status, { ...headers, 'content-length': String(bytes.length), connection: 'close' });
      void exchange.write(bytes);
      exchange.end();
    });
  };
}

/** The request has no body, since that is read only after the caller's role was checked. */
function requestOf({ target, method, headers }: HttpExchange): Request {
  try {
    return new Request(target.startsWith('/') ? `http://lic${target}` : target, { method, headers });
  } catch (cause) {
    throw new LicError('BAD_MESSAGE', 'Invalid request method or URL.', { cause });
  }
}

type Sending = ApiContext & { readonly exchange: HttpExchange; readonly nextSlice: () => Promise<void> };

async function send({ status, headers, body }: Response, sending: Sending): Promise<void> {
  const { exchange } = sending;
  exchange.begin(status, Object.fromEntries(headers));
  const parts: AsyncIterable<Uint8Array> | null = body;
  for await (const bytes of parts ?? []) {
    await sendInPieces(bytes, sending);
    if (exchange.signal.aborted) return;
  }
  exchange.end();
}

async function sendInPieces(bytes: Uint8Array, { runtime, backend, exchange, nextSlice }: Sending): Promise<void> {
  const { pieceBytes, pieceMsMax } = limits.http;
  const abort = (): void => exchange.abort();
  const markRead = backend.countUnread(bytes.length, abort);
  for (let at = 0; at < bytes.length && !exchange.signal.aborted; at += pieceBytes) {
    await nextSlice();
    const late = runtime.setTimer(pieceMsMax, abort, { keepAlive: false });
    await exchange.write(bytes.subarray(at, at + pieceBytes));
    late.cancel();
  }
  markRead();
}
