import { once } from 'node:events';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { ed25519Scheme } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { vendor as vendorKey } from '@lic/support/fake-server';
import { askHttp } from '@lic/support/http-client';
import { Office, type Order, Sales } from '@lic/vendor';
import { callOffBody, moveBody, moveCalls, runCall } from '@lic/vendor/internal';
import { type HostingSecret, parseHostingSecret } from '@lic/vendor/internal/hosting';
import { OfficeService } from '@lic/vendor/service';
import { nextKey } from '../../servers/vendor-keys.ts';
import { cad } from '../desk.ts';

const prefix = '/some/prefix';
/** The vendor's own processes reach the service under this path, past the reverse proxy. */
const innerPrefix = '/inside';

const members = ['draw', 'mesh', 'plot'].map((name) => ({ name, version: '1' }));
const products = {
  cad: { features: [cad] },
  cam: { features: [{ ...cad, name: 'cam' }] },
  suite: { features: [{ ...cad, name: 'suite', suite: members }] },
  pool: { features: [{ ...cad, name: 'pool', tokens: members.map((one) => ({ ...one, tokens: 1 })) }] },
  overdrawn: { features: [{ ...cad, overdraft: 1 }] },
};

function writeCatalog(path: string, vendor: string, hostedAt: string | undefined): Promise<void> {
  const hosting = hostedAt === undefined ? undefined : { addresses: [hostedAt] };
  return writeFile(
    `${path}/catalog.yaml`,
    JSON.stringify({ vendor, activation: { offline: true }, hosting, products }),
  );
}

/** Takes a request in the service's place. */
export type Fault = (response: ServerResponse) => void;

/** The answer of a reverse proxy whose service is down. Its `Retry-After` is beyond every call's wait, so no client repeats. */
export const down: Fault = (response) => response.writeHead(503, { 'retry-after': '3600' }).end('Service Unavailable');

/** A real office and its service with two vendor keys, behind a reverse proxy that can fail. */
export class VendorSite implements AsyncDisposable {
  readonly sales: Sales;
  /** The path and body of each request that has arrived. */
  readonly requests: { readonly path: string; readonly body: string }[] = [];
  fault: Fault | undefined;
  /** Holds each request back before the fault or the service takes it. */
  delay: (() => Promise<unknown>) | undefined;
  /** Changes the body of each request on its way to the service. */
  editRequest: (body: string) => string = (body) => body;
  /** Changes the body of each answer on its way back. */
  editAnswer: (body: string) => string = (body) => body;
  readonly #vendor: string;
  readonly #office: Office;
  readonly #service: OfficeService;
  readonly #server = createServer(
    (request, response) => void this.#take(request, response).catch(() => response.destroy()),
  );

  private constructor(vendor: string, office: Office, service: OfficeService) {
    this.#vendor = vendor;
    this.#office = office;
    this.#service = service;
    this.sales = new Sales(office);
  }

  /** @param hostedAt The catalog's address for hosted seats. */
  static async open(vendor: string, now: () => number, hostedAt?: string): Promise<VendorSite> {
    // The machine's /tmp ends with its namespace.
    const path = await mkdtemp('/tmp/office-');
    const office = await Office.create(path, { vendor, runtime: { ...new Office(path).directory.runtime, now } });
    await writeCatalog(path, vendor, hostedAt);
    const signers = [vendorKey.privateKeyPem, nextKey.privateKeyPem];
    const site = new VendorSite(vendor, office, await OfficeService.open(office, { signers, version: '0.0.0' }));
    await once(site.#server.listen(0, '127.0.0.1'), 'listening');
    return site;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}${prefix}/`;
  }

  /** The service's URL for a hosting process. No fault applies there, and no request is counted. */
  get innerUrl(): string {
    return new URL(innerPrefix, this.url).href;
  }

  /** Changes the catalog's address for hosted seats. */
  hostAt(address: string): Promise<void> {
    return writeCatalog(this.#office.directory.path, this.#vendor, address);
  }

  async hostingSecret(): Promise<HostingSecret> {
    const { secret } = await runCall('hostingSecret', {}, this.#asClerk());
    return parseHostingSecret(secret)!;
  }

  /** A hosted customer asks to move to one server of its own, and the vendor accepts. Returns what calls the move off. */
  async beginMove(customer: string, key: string): Promise<() => Promise<void>> {
    const { adminSecret = '' } = await this.sales.adminSecret(customer);
    const signers = { server: await ed25519Scheme.generate(), administrator: await adminKeyOf(adminSecret) };
    const machine = { servers: ['tls://own.vendor.test:7411'], rank: 1, hostId: 'host:m0123456789abcdef' };
    await this.#post(
      moveCalls.move.path,
      await moveBody({ licSetup: 1, key, run: 'r'.repeat(20), ...machine }, signers),
    );
    const { serverRequests = [] } = await runCall('orders', {}, this.#asClerk());
    await runCall('acceptServers', { customer, reference: serverRequests[0]!.reference }, this.#asClerk());
    return async () => {
      const atMs = this.#office.directory.runtime.now();
      await this.#post(moveCalls.callOff.path, await callOffBody({ key, atMs }, signers.administrator));
    };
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
    await this.#office.issue(order, { signer: vendorKey.privateKeyPem, confirmed: await this.#office.plan(order) });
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

  #asClerk(): Parameters<typeof runCall>[2] {
    const office = this.#office;
    return { office, clerk: { name: 'test', role: 'admin' }, order: (...args) => office.issue(...args) };
  }

  async #post(path: string, body: object): Promise<void> {
    const answer = await askHttp(`${this.innerUrl}${path}`, { body, headers: { 'content-type': 'application/json' } });
    if (answer.status !== 200) throw new Error(`The office has refused ${path}: ${JSON.stringify(answer.body)}`);
  }

  async #take(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '' } = request;
    const body = (await buffer(request)).toString();
    if (url.startsWith(innerPrefix)) return this.#serve(request, response, url.slice(innerPrefix.length), body);
    const path = url.startsWith(prefix) ? url.slice(prefix.length) : '/outside-the-prefix';
    this.requests.push({ path, body });
    // A connection that is kept would hide a change of its route.
    if ('encrypted' in request.socket) response.setHeader('connection', 'close');
    await this.delay?.();
    if (this.fault !== undefined) return this.fault(response);
    this.#serve(request, response, path, this.editRequest(body));
  }

  #serve(request: IncomingMessage, response: ServerResponse, target: string, body: string): void {
    const chunks: Uint8Array[] = [];
    this.#service.handle({
      address: '127.0.0.1',
      isEncrypted: false,
      method: request.method ?? '',
      target,
      headers: request.headers as Record<string, string>,
      signal: new AbortController().signal,
      readBody: async () => Buffer.from(body),
      begin: (status, headers) => {
        response.statusCode = status;
        for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
      },
      write: async (bytes) => void chunks.push(bytes),
      end: () => {
        const answer = this.editAnswer(Buffer.concat(chunks).toString());
        response.setHeader('content-length', Buffer.byteLength(answer)).end(answer);
      },
      abort: () => response.destroy(),
    });
  }
}
