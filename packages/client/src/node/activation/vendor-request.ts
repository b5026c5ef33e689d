import { LicError, type Runtime } from '@lic/interfaces';
import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { invalid } from '../../options/arguments.ts';

/** The result of a transport's `httpProxy(url)`: it opens a socket that leads to an address. */
export type VendorProxy = (to: {
  /** The address to reach through the proxy. */
  readonly address: { readonly scheme: string; readonly host: string; readonly port: number };
  /** The clocks and timers for the connection attempt. */
  readonly runtime: Runtime;
  /** A signal that cancels the connection attempt. */
  readonly signal: AbortSignal;
}) => Promise<unknown>;

/** A request to the vendor's service. */
export interface VendorRequest {
  /** The service's URL, which may have a path of its own. */
  readonly url: string;
  /** The route, such as `/v1/activate`. */
  readonly path: string;
  /** The request's body, which is sent as JSON. */
  readonly body: object;
  /** The HTTP proxy, from `httpProxy(url)`. It is not used for loopback addresses. Default: that of `HTTPS_PROXY`. */
  readonly proxy?: VendorProxy | undefined;
  /** The URL of a proxy that applies if `HTTPS_PROXY` is unset, with the same fallback. */
  readonly siteProxy?: string | undefined;
  /** Called once the service is reached, with the value of `HTTPS_PROXY` if that proxy has led there. */
  readonly onProxy?: ((url: string | undefined) => void) | undefined;
  /** A signal that cancels the request. */
  readonly signal?: AbortSignal | undefined;
  /** The codes of refusals that the caller expects besides those of docs/reference/activation.md, or `all`. */
  readonly codes?: readonly string[] | 'all' | undefined;
  /** A bearer token. Default: none. */
  readonly token?: string | undefined;
  /** The longest wait and the largest answer. Default: those of docs/reference/activation.md. */
  readonly limits?: { readonly requestMsMax: number; readonly answerBytesMax: number } | undefined;
  /** If set, the request is repeated after the status 429, 502, 503 or 504, and after a broken connection. */
  readonly repeats?:
    | {
        /** For how long after the first request a repeat may begin. Default 10 s. */
        readonly withinMs?: number | undefined;
        /** Whether a refused connection is a reason too. Default false. */
        readonly afterRefusedConnection?: boolean | undefined;
      }
    | undefined;
  /** Whether the wait for the answer keeps the process alive. Default true. */
  readonly keepAlive?: boolean | undefined;
  /** The clocks and timers to use, for tests on virtual time. Default: the platform's. */
  readonly runtime?: Runtime | undefined;
}

/**
 * Validates the URL of a vendor's service, and returns it without trailing slashes.
 *
 * @throws `INVALID_ARGUMENT` if the URL has credentials, a query or a fragment, or does not begin with `https://`. Only
 * loopback addresses may use `http://`.
 */
export function checkedVendorUrl(text: string): string {
  // `URL` would repair white space, backslashes and missing slashes, which the other languages refuse.
  const isPlain = typeof text === 'string' && /^https?:\/\/[^\s\\?#@/]+(\/[^\s\\?#]*)?$/i.test(text);
  const url = isPlain && URL.canParse(text) ? new URL(text) : undefined;
  if (url && url.port !== '0' && (url.protocol === 'https:' || isLoopbackUrl(url))) return url.href.replace(/\/+$/, '');
  throw invalid(
    'activation',
    "The URL of the vendor's service must begin with https://, and contain no credentials, query or fragment. Only localhost, 127.0.0.0/8 and [::1] may use http://.",
  );
}

export function unavailable(url: string, cause: string, advice: readonly (string | undefined)[] = []): LicError {
  const message = `The vendor's service at ${url} is not available: ${cause}. Check the network and the proxy, or try again later.`;
  const sentences = [message, ...advice.filter((one) => one !== undefined)];
  return new LicError('ACTIVATION_UNAVAILABLE', sentences.join(' '), { retryable: true });
}
