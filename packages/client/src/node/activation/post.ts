import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import tls from 'node:tls';
import { errorCode, errorMessage, LicError, type Runtime } from '@lic/interfaces';
import { runtime as platformRuntime } from '@lic/runtime';
import { isLoopbackUrl } from '@lic/runtime/internal/addresses';
import { setAnswerTimeout } from '@lic/runtime/internal/blocked-time';
import { connectTo, readBody, sendRequest } from '@lic/sockets/internal';
import { signInAdvice } from '../../errors/sign-in-advice.ts';
import { Stopwatch } from '../stopwatch.ts';
import { answerBytesMax, fieldsIn } from './record.ts';
import { failureKindOfAnswer, failureKindOfError, type Outcome, withRetries } from './retries.ts';
import { serviceDialers } from './service-dialers.ts';
import { type SiteProxy, siteProxy } from './site-proxy.ts';
import { checkedVendorUrl, unavailable, type VendorRequest } from './vendor-request.ts';

const defaultLimits = { requestMsMax: 30_000, answerBytesMax };
/** How long the proxy of `HTTPS_PROXY` may take to lead to the service, so that there is time to try directly. */
const siteProxyMsMax = 15_000;
/** By default Node gives an address up after 250 ms, which is less than a round trip to another continent. */
const addressMsMax = 2000;
const targetCharsMax = 200;

const refusalCodes = [
  'LICENSE_KEY_INVALID',
  'LICENSE_KEY_UNKNOWN',
  'LICENSE_KEY_WRONG_KIND',
  'NO_PLACES',
  'MACHINE_RELEASED',
  'SALE_ENDED',
  'NEEDS_CLERK',
  'NO_COMMON_VENDOR_KEY',
];

interface Exchange extends VendorRequest {
  readonly runtime: Runtime;
  readonly signal: AbortSignal;
  readonly site: SiteProxy['found'];
  readonly onAnswer: () => void;
  readonly onProxyFailure: (cause: string) => void;
  /** Called after a redirect, or a certificate that can't be verified. A network's login page causes both. */
  readonly onDiverted: () => void;
}

interface Answer {
  readonly status: number;
  readonly retryAfter: string | undefined;
  readonly text: string;
}

/** Implements `postToVendor` (docs/reference/activation.md, Requests). */
export function post(request: VendorRequest): Promise<string> {
  const { runtime = platformRuntime } = request;
  return withRetries(request, runtime, () => postOnce(request, runtime));
}

async function postOnce(request: VendorRequest, runtime: Runtime): Promise<Outcome> {
  const { signal, keepAlive, codes = [] } = request;
  const { requestMsMax } = request.limits ?? defaultLimits;
  const url = checkedVendorUrl(request.url);
  signal?.throwIfAborted();
  const end = new AbortController();
  const stop = (): void => end.abort();
  let blockAdvice = '';
  const onTimeout = (sentences: string): void => {
    blockAdvice = sentences;
    stop();
  };
  const timer = setAnswerTimeout(runtime, requestMsMax, onTimeout, { keepAlive });
  signal?.addEventListener('abort', stop);
  let before = '';
  const onProxyFailure = (cause: string): void => {
    before = `through the proxy of HTTPS_PROXY, ${cause}; directly, `;
  };
  const site = request.proxy === undefined ? siteProxy(new URL(url), undefined, request.siteProxy) : undefined;
  const advice: { signIn?: string; proxy?: string | undefined } = { proxy: site?.advice };
  const onAnswer = (): void => {
    advice.proxy = undefined;
  };
  const onDiverted = (): void => {
    advice.signIn = signInAdvice;
  };
  const options = { ...request, runtime, signal: end.signal, site: site?.found, onAnswer, onProxyFailure, onDiverted };
  try {
    const { status, retryAfter, text } = await exchange(new URL(url + request.path), options);
    if (status === 200) return { text };
    const refusal = refusalIn(text, codes);
    if (refusal !== undefined) return { error: refusal, failure: { kind: 'permanent' } };
    return {
      error: unavailable(url, `the response has HTTP status ${status}`),
      failure: failureKindOfAnswer(status, retryAfter),
    };
  } catch (thrown) {
    signal?.throwIfAborted();
    const isTimeout = end.signal.aborted;
    const cause = isTimeout ? silence(requestMsMax) : causeOf(thrown);
    const { code, message, retryable } = unavailable(url, before + cause, [advice.signIn, advice.proxy]);
    const error = new LicError(code, blockAdvice + message, { retryable });
    return { error, failure: isTimeout ? { kind: 'permanent' } : failureKindOfError(thrown) };
  } finally {
    timer.cancel();
    signal?.removeEventListener('abort', stop);
    stop();
  }
}

const silence = (ms: number): string => `no response within ${ms / 1000} s`;

function causeOf(error: unknown): string {
  // Node advises one of its flags, although the system's store is in use already.
  const cause = errorMessage(error).replace(
    /; if the root CA .*/,
    "; if you trust its CA, add that to the system's store",
  );
  // The error for a name with several addresses has no message.
  return cause.trim() || errorCode(error);
}

function refusalIn(text: string, codes: readonly string[] | 'all'): LicError | undefined {
  const { code = '', message, details } = Object(fieldsIn(text)['error']) as Partial<LicError>;
  const isExpected = codes === 'all' ? code !== '' : [...refusalCodes, ...codes].includes(code);
  if (!isExpected || typeof message !== 'string') return undefined;
  return new LicError(code, message, { details: { ...details } });
}

async function exchange(url: URL, options: Exchange): Promise<Answer> {
  const dial = serviceDialers.get(options.runtime);
  const socket = await (dial === undefined ? reach(url, options) : dial(options.signal));
  const { token, signal, limits = defaultLimits } = options;
  const headers = {
    'Content-Type': 'application/json',
    ...(token !== undefined && { Authorization: `Bearer ${token}` }),
  };
  const response = await sendRequest(socket, url, {
    method: 'POST',
    headers,
    body: JSON.stringify(options.body),
    signal,
  });
  options.onAnswer();
  const { statusCode = 0, headers: answered } = response;
  if (statusCode >= 300 && statusCode < 400 && answered.location !== undefined) {
    options.onDiverted();
    throw new Error(`it redirects to ${shownTarget(answered.location)}`);
  }
  const body = await readBody(response, limits.answerBytesMax, signal);
  return { status: statusCode, retryAfter: answered['retry-after'], text: body.toString() };
}

/** Leaves out the credentials, query and control characters of a redirect's target. */
const shownTarget = (location: string): string =>
  location.replace(/(?<=\/\/)[^/]*@|[?#].*|[^ -~]/g, '').slice(0, targetCharsMax);

/** Opens the connection through the explicit proxy, or else through the site's, or else directly. */
async function reach(url: URL, options: Exchange): Promise<Socket> {
  const { runtime, keepAlive, onProxy } = options;
  const { site } = options;
  if (site !== undefined) {
    const end = new AbortController();
    const stop = (): void => end.abort();
    const timer = setAnswerTimeout(runtime, siteProxyMsMax, stop, { keepAlive });
    options.signal.addEventListener('abort', stop);
    try {
      const socket = await open(url, { ...options, proxy: site.proxy, signal: end.signal });
      onProxy?.(site.url);
      return socket;
    } catch (error) {
      options.signal.throwIfAborted();
      options.onProxyFailure(end.signal.aborted ? silence(siteProxyMsMax) : causeOf(error));
      stop();
    } finally {
      timer.cancel();
    }
  }
  const socket = await openDespiteBlocks(url, options);
  onProxy?.(undefined);
  return socket;
}

/** Node times each address in real time, so a block can make it drop one that has answered. That one is tried again. */
async function openDespiteBlocks(url: URL, options: Exchange): Promise<Socket> {
  for (;;) {
    using stopwatch = new Stopwatch(options.runtime);
    try {
      return await open(url, options);
    } catch (error) {
      const hasDropped = error instanceof AggregateError && error.errors.some((one) => errorCode(one) === 'ETIMEDOUT');
      if (!hasDropped || stopwatch.blockedMs() < addressMsMax / 2) throw error;
    }
  }
}

/** Connects, and verifies the certificate. The signal closes the socket at any time. */
async function open(url: URL, { proxy, runtime, signal, keepAlive, onDiverted }: Exchange): Promise<Socket> {
  const secureContext = url.protocol === 'https:' ? await trustStore() : undefined;
  const tunnel =
    proxy &&
    (async (host: string, port: number) =>
      (await proxy({ address: { scheme: 'https', host, port }, runtime, signal })) as Socket);
  return connectTo(url, {
    signal,
    keepAlive,
    tcp: { autoSelectFamily: true, autoSelectFamilyAttemptTimeout: addressMsMax },
    tls: { secureContext, rejectUnauthorized: true },
    tunnel: isLoopbackUrl(url) ? undefined : tunnel,
    onUntrusted: onDiverted,
  });
}

let context: Promise<tls.SecureContext> | undefined;

function trustStore(): Promise<tls.SecureContext> {
  context ??= authorities().then((ca) => tls.createSecureContext({ ca: [...new Set(ca)] }));
  return context;
}

/** Lists the CA certificates of Node and of the system. A company installs its TLS proxy's CA in the latter. */
async function authorities(): Promise<readonly string[]> {
  const { getCACertificates } = tls as { getCACertificates?: (kind: 'default' | 'system') => string[] };
  if (getCACertificates) return [...getCACertificates('default'), ...getCACertificates('system')];
  // Node has that function since 22.15. These are the files of Debian, Red Hat and SUSE.
  const bundles = ['/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt', '/etc/ssl/ca-bundle.pem'];
  const { NODE_EXTRA_CA_CERTS = [], SSL_CERT_FILE = process.platform === 'linux' ? bundles : [] } = process.env;
  const texts = [NODE_EXTRA_CA_CERTS, SSL_CERT_FILE].flat().map((path) => readFile(path, 'utf8').catch(() => []));
  return [...tls.rootCertificates, ...(await Promise.all(texts)).flat()];
}
