import { lookup } from 'node:dns';
import { type ClientRequest, Agent as HttpAgent, request as requestHttp } from 'node:http';
import { Agent as HttpsAgent, request as requestHttps } from 'node:https';
import { isIP } from 'node:net';
import type { LookupListener, Runtime } from '@lic/interfaces';
import { NameCache } from '@lic/runtime/internal/name-lookup';
import type { EtcdSettings } from '../options.ts';

export interface Answer {
  readonly status: number;
  readonly text: string;
}

/** One request to one member. */
export interface MemberRequest {
  readonly endpoint: URL;
  readonly path: string;
  readonly body: string;
  readonly token: string | undefined;
}

/** Connections to the members of the cluster, kept open between requests. */
export class Exchange {
  readonly #runtime: Runtime;
  readonly #names = new NameCache(lookup);
  readonly #agents: { readonly http: HttpAgent; readonly https: HttpsAgent };

  constructor(runtime: Runtime, tls: EtcdSettings['tls']) {
    this.#runtime = runtime;
    this.#agents = { http: new HttpAgent({ keepAlive: true }), https: new HttpsAgent({ keepAlive: true, ...tls }) };
  }

  /**
   * Looks up the names of all members, and waits until one has an address or all have failed. An attempt is too short
   * for a slow resolver. Rejects with the first member's failure.
   */
  async resolveAny(endpoints: readonly URL[], signal: AbortSignal | undefined): Promise<void> {
    const hosts = endpoints.map(({ hostname }) => hostname);
    if (hosts.some((host) => host.startsWith('[') || isIP(host) !== 0)) return;
    const lookups = hosts.map((host) => this.#names.addressesOf(host, { runtime: this.#runtime, signal }));
    await Promise.any(lookups).catch(() => lookups[0]);
  }

  /** Sends a request and waits for the complete answer. Rejects after `withinMs`, or when `signal` aborts. */
  ask(question: MemberRequest, withinMs: number, signal: AbortSignal | undefined): Promise<Answer> {
    return new Promise((resolve, reject) => {
      let isLookingUp = false;
      const request = this.#send(question, (state) => {
        isLookingUp = state === 'started';
      });
      const give = (error: Error) => request.destroy(error);
      const timer = this.#runtime.setTimer(withinMs, () =>
        give(new Error(isLookingUp ? 'the DNS resolver did not respond' : `no response within ${withinMs} ms`)),
      );
      const onAbort = () => give(new Error('the request was aborted'));
      signal?.addEventListener('abort', onAbort, { once: true });
      const settle = () => {
        timer.cancel();
        signal?.removeEventListener('abort', onAbort);
      };
      request.on('response', (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('end', () => {
          settle();
          resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() });
        });
        response.on('error', give);
      });
      request.on('error', (error) => reject(isNoHttp(error) ? new Error(noGateway(error.message)) : error));
      request.on('close', () => {
        settle();
        reject(new Error('the connection was closed before the response was complete'));
      });
    });
  }

  /** Requests a stream. The caller listens to `response`, `error` and `close`, and destroys it. */
  open(question: MemberRequest): ClientRequest {
    return this.#send(question);
  }

  close(): void {
    this.#agents.http.destroy();
    this.#agents.https.destroy();
  }

  #send({ endpoint, path, body, token }: MemberRequest, onLookup?: LookupListener): ClientRequest {
    const url = new URL(`${endpoint.pathname.replace(/\/$/, '')}${path}`, endpoint);
    const headers = {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(body),
      ...(token !== undefined && { authorization: token }),
    };
    const options = { method: 'POST', headers, lookup: this.#names.resolverFor({ runtime: this.#runtime, onLookup }) };
    const isSecure = url.protocol === 'https:';
    const request = isSecure
      ? requestHttps(url, { ...options, agent: this.#agents.https })
      : requestHttp(url, { ...options, agent: this.#agents.http });
    request.end(body);
    return request;
  }
}

/** The message for an address that belongs to etcd, but not to its JSON gateway. */
export function noGateway(why: string): string {
  return `there is no JSON gateway (${why}); see etcd's options --listen-client-http-urls and --enable-grpc-gateway`;
}

/** A port with gRPC only answers in HTTP/2. */
function isNoHttp(error: Error): boolean {
  return 'code' in error && error.code === 'HPE_INVALID_CONSTANT';
}
