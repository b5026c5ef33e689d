import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { askHttp } from '@lic/support/http-client';
import type { Trace } from '../runner/trace.ts';
import type { Target } from './servers.ts';

/** What a reverse proxy does with a request instead of forwarding it. */
export type ServiceFault = (response: ServerResponse) => void;

/** A page with this status. */
export function page(status: number, headers: Readonly<Record<string, string>> = {}): ServiceFault {
  return (response) =>
    void response.writeHead(status, { 'content-type': 'text/html', ...headers }).end('<h1>Sorry</h1>');
}

/** The ways in which a connection breaks. */
export const breaks = {
  reset: (response) => void response.socket?.resetAndDestroy(),
  beforeAnswer: (response) => void response.socket?.end(),
  withinAnswer: (response) => void response.socket?.end('HTTP/1.1 200 OK\r\nContent-Length: 500\r\n\r\n{"kind":'),
} satisfies Record<string, ServiceFault>;

/** A reverse proxy in front of a vendor's service. It forwards requests, unless a scenario has given it faults. */
export class ServiceGate implements Target, AsyncDisposable {
  readonly vendorKeys: readonly string[];
  /** Each request takes the first of these. */
  faults: ServiceFault[] = [];
  /** When each request has arrived, on the monotonic clock. */
  readonly arrivalsMs: number[] = [];
  readonly #url: string;
  readonly #trace: Trace;
  readonly #server = createServer((request, response) => {
    this.#serve(request, response).catch((error: unknown) => {
      this.#trace.note(`the service's reverse proxy has failed: ${String(error)}`);
      response.destroy();
    });
  });

  private constructor({ activation, vendorKeys }: Service, trace: Trace) {
    this.vendorKeys = vendorKeys;
    this.#url = activation;
    this.#trace = trace;
  }

  static async before(service: Service, trace: Trace): Promise<ServiceGate> {
    const gate = new ServiceGate(service, trace);
    await once(gate.#server.listen(0, '127.0.0.1'), 'listening');
    return gate;
  }

  get activation(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const sent = await text(request);
    this.arrivalsMs.push(performance.now());
    const fault = this.faults.shift();
    this.#trace.note(`the service's reverse proxy ${fault === undefined ? 'forwards' : 'fails'} ${request.url}`);
    if (fault !== undefined) return fault(response);
    // The service may just have closed an idle connection, which would be a fault that no scenario has planned.
    const answer = await askHttp(`${this.#url}${request.url}`, { body: sent, agent: false });
    response.writeHead(answer.status ?? 502, { 'content-type': 'application/json' }).end(JSON.stringify(answer.body));
  }
}

type Service = Required<Pick<Target, 'activation' | 'vendorKeys'>>;
