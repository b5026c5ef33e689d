import { once } from 'node:events';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { vendor as vendorKey } from '@lic/support/fake-server';
import { Office, type Order, Sales } from '@lic/vendor';
import { OfficeService } from '@lic/vendor/service';
import { nextKey } from '../../servers/vendor-keys.ts';
import { cad } from '../desk.ts';

const prefix = '/some/prefix';

/** Takes a request in the service's place. */
export type Fault = (response: ServerResponse) => void;

/** The answer of a reverse proxy whose service is down. */
export const down: Fault = (response) => response.writeHead(503).end('Service Unavailable');

/** A real office and its service with two vendor keys, behind a reverse proxy that can fail. */
export class VendorSite implements AsyncDisposable {
  readonly sales: Sales;
  /** The path and body of each request that has arrived. */
  readonly requests: { readonly path: string; readonly body: string }[] = [];
  fault: Fault | undefined;
  /** Holds each request back before the fault or the service takes it. */
  delay: (() => Promise<unknown>) | undefined;
  readonly #office: Office;
  readonly #service: OfficeService;
  readonly #server = createServer(
    (request, response) => void this.#take(request, response).catch(() => response.destroy()),
  );

  private constructor(office: Office, service: OfficeService) {
    this.#office = office;
    this.#service = service;
    this.sales = new Sales(office);
  }

  static async open(vendor: string, now: () => number): Promise<VendorSite> {
    // The machine's /tmp ends with its namespace.
    const path = await mkdtemp('/tmp/office-');
    const office = await Office.create(path, { vendor, runtime: { ...new Office(path).directory.runtime, now } });
    const products = {
      cad: { features: [cad] },
      cam: { features: [{ ...cad, name: 'cam' }] },
      overdrawn: { features: [{ ...cad, overdraft: 1 }] },
    };
    await writeFile(`${path}/catalog.yaml`, JSON.stringify({ vendor, activation: { offline: true }, products }));
    const signers = [vendorKey.privateKeyPem, nextKey.privateKeyPem];
    const site = new VendorSite(office, await OfficeService.open(office, { signers, version: '0.0.0' }));
    await once(site.#server.listen(0, '127.0.0.1'), 'listening');
    return site;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}${prefix}/`;
  }

  /** The service's URL under a name of network.ts. */
  urlAt(host: string): string {
    return `https://${host}${prefix}/`;
  }

  /** Serves a connection that has arrived on another port. */
  accept(socket: Socket): void {
    this.#server.emit('connection', socket);
  }

  /** Records a sale, by default of two seats on one machine for a year, and returns its key. */
  async sell(order: Partial<Order> = {}): Promise<string> {
    const sold = { customer: 'ann', licensee: 'Änn', products: { cad: 2 }, for: '1y', machines: 1, ...order };
    return (await this.sales.sell(sold)).key;
  }

  /** Records a later order, and confirms its warnings. */
  async order(changes: Partial<Order>): Promise<void> {
    const order = { customer: 'ann', ...changes };
    await this.#office.issue(order, { confirmed: await this.#office.plan(order) });
  }

  /** Exchanges an offline request for its license, on the customer's page. */
  async exchange(request: string): Promise<string> {
    const page = await (await fetch(this.url, { method: 'POST', body: new URLSearchParams({ request }) })).text();
    const [, link] = /<a download=.*? href="(data:.*?)"/.exec(page) ?? [];
    if (link === undefined) throw new Error(`The page offers no license: ${page}`);
    return (await fetch(link)).text();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
    await this.#service.close();
  }

  async #take(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '', method = '' } = request;
    const body = await buffer(request);
    const path = url.startsWith(prefix) ? url.slice(prefix.length) : '/outside-the-prefix';
    this.requests.push({ path, body: body.toString() });
    // A connection that is kept would hide a change of its route.
    if ('encrypted' in request.socket) response.setHeader('connection', 'close');
    await this.delay?.();
    if (this.fault !== undefined) return this.fault(response);
    this.#service.handle({
      address: '127.0.0.1',
      isEncrypted: false,
      method,
      target: path,
      headers: request.headers as Record<string, string>,
      signal: new AbortController().signal,
      readBody: async () => body,
      begin: (status, headers) => response.writeHead(status, headers),
      write: async (bytes) => void response.write(bytes),
      end: () => response.end(),
      abort: () => response.destroy(),
    });
  }
}
