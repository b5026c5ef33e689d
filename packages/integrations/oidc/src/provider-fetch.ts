import type { SecureContext } from 'node:tls';
import { errorMessage, LicError, type Runtime } from '@lic/interfaces';
import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { type NameCache, setServerTimer } from '@lic/runtime/internal/name-lookup';
import { connectTo, readBody, retryAfterMs, sendRequest } from '@lic/sockets/internal';

/** Limits of one request to the provider. */
export const providerLimits = {
  /** The end of a sign-in asks for the token, the keys and the userinfo, and `lic` waits 15 s for a server. */
  requestMsMax: 4_000,
  /** For the lookup of a host's name, besides. It outlasts two silent name servers, and ends before `lic` gives up. */
  lookupMsMax: 11_000,
  /** A token with 200 groups has 11 kB. */
  answerBytesMax: 1024 * 1024,
} as const;

/** A status that says nothing about the request, which may succeed later. */
export class TransientStatusError extends Error {
  /** The pause that `Retry-After` asks for, or 0. */
  readonly pauseMs: number;

  constructor(status: number, pauseMs: number) {
    super(`it returned HTTP status ${status}`);
    this.pauseMs = pauseMs;
  }
}

const isTransient = (status: number): boolean => status === 408 || status === 429 || status >= 500;

interface ProviderRequest {
  readonly method: string;
  readonly headers: Headers | Record<string, string>;
  readonly body?: URLSearchParams | undefined;
}

/** Sends one request, and follows no redirect. Rejects with `PROVIDER_UNREACHABLE`. */
export type ProviderFetch = (url: string, request: ProviderRequest) => Promise<Response>;

/** Whether nobody in the network can read or change the requests to a URL. */
export function isConfidential(url: string): boolean {
  const { protocol, hostname } = new URL(url);
  return protocol === 'https:' || (protocol === 'http:' && isLoopbackUrl({ hostname }));
}

/** Node's own `fetch` can't trust a further CA, and has no limit for answers. */
export function providerFetch(
  runtime: Runtime,
  secureContext: SecureContext | undefined,
  names: NameCache,
): ProviderFetch {
  return async (url, request) => {
    const late = new AbortController();
    const { signal } = late;
    const timer = setServerTimer(runtime, providerLimits.requestMsMax, () => late.abort());
    const lookup = names.resolverFor({ runtime, lookupMsMax: providerLimits.lookupMsMax, onLookup: timer.onLookup });
    try {
      if (!isConfidential(url)) throw new Error('its URL does not use HTTPS');
      const target = new URL(url);
      const headers = Object.fromEntries(new Headers(request.headers));
      const socket = await connectTo(target, { signal, tcp: { lookup }, tls: { secureContext } });
      const answer = await sendRequest(socket, target, {
        method: request.method,
        headers,
        body: request.body?.toString(),
        signal,
      });
      const body = await readBody(answer, providerLimits.answerBytesMax, signal);
      const { statusCode: status = 0 } = answer;
      if (isTransient(status)) throw new TransientStatusError(status, retryAfterMs(answer.headers, runtime.now()) ?? 0);
      return new Response(body, { status, headers: { 'content-type': answer.headers['content-type'] ?? '' } });
    } catch (cause) {
      const why = signal.aborted ? `no answer within ${providerLimits.requestMsMax / 1_000} s` : errorMessage(cause);
      throw unreachable(url, why, cause);
    } finally {
      timer.cancel();
    }
  };
}

/** The error for a provider that gives no usable answer. */
export function unreachable(url: string, why: string, cause?: unknown): LicError {
  const message = `The server can't use the identity provider ${new URL(url).host}: ${why}. You can still sign in with a secret.`;
  return new LicError('PROVIDER_UNREACHABLE', message, { cause, retryable: true });
}
