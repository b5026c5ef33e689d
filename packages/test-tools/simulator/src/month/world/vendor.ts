import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { postToVendor } from '@lic/client/internal';
import type { HttpHandler, Runtime } from '@lic/interfaces';
import type { VirtualRuntime } from '@lic/testkit';
import { Office, type Order, Sales } from '@lic/vendor';
import { type CallContext, runCall } from '@lic/vendor/internal';
import { type HostingSecret, parseHostingSecret } from '@lic/vendor/internal/hosting';
import { MemoryStore } from '@lic/vendor/internal/testing';
import { OfficeService } from '@lic/vendor/service';
import { catalogName } from '@lic/vendor/store';
import { vendor as vendorKey } from '../../cluster/cluster-license.ts';
import { hostedDomain } from './internet.ts';
import { officeUrl, wireToOffice } from './office-wire.ts';
import type { Timeline } from './timeline.ts';

export const vendorName = 'acme';
export const customer = 'team';
export const feature = 'studio';

const catalog = {
  vendor: vendorName,
  // Simulated servers have no hardware.
  bindHosts: false,
  hosting: { addresses: [`tls://${hostedDomain}:443`] },
  products: {
    studio: { features: [{ name: feature, version: '1', borrow: { longestSeconds: 604_800, countMax: 100 } }] },
    viewer: { features: [{ name: 'viewer', version: '1' }] },
  },
};

/** What a customer gets for hosted seats. */
export interface HostedSale {
  readonly key: string;
  readonly adminSecret: string;
}

/** The vendor: the real office and its service, behind a reverse proxy that answers 502 while the service is down. */
export class Vendor {
  readonly runtime: VirtualRuntime;
  /** Whether the proxy answers the next request of a product with 502. */
  failsOnce = false;
  readonly #timeline: Timeline;
  readonly #office: Office;
  readonly #clerk: CallContext;
  #service: OfficeService | undefined;

  constructor(timeline: Timeline, directory: string) {
    this.#timeline = timeline;
    this.runtime = timeline.world.runtime('office');
    const secret = join(directory, 'office.secret');
    writeFileSync(secret, 'a'.repeat(64));
    const office = new Office(new MemoryStore(this.runtime), { secret });
    this.#office = office;
    this.#clerk = { office, clerk: { name: 'clerk', role: 'admin' }, order: office.issue.bind(office) };
  }

  async open(): Promise<void> {
    await this.#office.store.write(catalogName, JSON.stringify(catalog));
    await this.start();
  }

  async start(): Promise<void> {
    const logger = this.#timeline.logger.child({ process: 'office' });
    this.#service = await OfficeService.open(this.#office, {
      signers: [vendorKey.privateKeyPem],
      version: '1',
      logger,
    });
  }

  async stop(): Promise<void> {
    const service = this.#service;
    this.#service = undefined;
    await service?.close();
  }

  readonly handle: HttpHandler = (exchange) => {
    const isHiccup = this.failsOnce && exchange.target === '/v1/activate';
    if (isHiccup) this.failsOnce = false;
    if (this.#service !== undefined && !isHiccup) return this.#service.handle(exchange);
    exchange.begin(502, { 'content-length': '0' });
    exchange.end();
  };

  /** Connects a process on a working network to the service, and returns the function with which it posts. */
  connect(runtime: Runtime, token?: string): (path: string, body: object, signal?: AbortSignal) => Promise<unknown> {
    wireToOffice(runtime, () => 'working', this.handle);
    const request = { url: officeUrl, runtime, token, codes: 'all' } as const;
    return async (path, body, signal): Promise<unknown> =>
      JSON.parse(await postToVendor({ ...request, path, body, signal }));
  }

  async sellHosted(order: Partial<Order>): Promise<HostedSale> {
    const sale = await new Sales(this.#office).sell({ customer, hosted: true, ...order }, { confirmed: true });
    if (sale.adminSecret === undefined) throw new Error('The sale has no administrator.');
    return { key: sale.key, adminSecret: sale.adminSecret };
  }

  /** Records an order, by default the team's, and returns its license file. */
  async issue(order: Partial<Order>): Promise<string> {
    const options = { signer: vendorKey.privateKeyPem, confirmed: true };
    return (await this.#office.issue({ customer, ...order }, options)).text;
  }

  async hostingSecret(): Promise<HostingSecret> {
    const secret = parseHostingSecret((await runCall('hostingSecret', {}, this.#clerk)).secret);
    if (secret === undefined) throw new Error('The office has no hosting secret.');
    return secret;
  }

  async acceptMove(): Promise<void> {
    const [request] = (await runCall('waiting', {}, this.#clerk)).serverRequests;
    if (request === undefined) throw new Error('No move is waiting.');
    await runCall('acceptServers', { customer, reference: request.reference }, this.#clerk);
  }
}
