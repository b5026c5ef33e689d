import { askHttp } from '@lic/support/http-client';
import { lic, RunningProcess } from '@lic/support/lic-process';
import { cpuMs } from '@lic/support/process-usage';
import { until } from '@lic/support/waiting';

/** The number of simultaneous requests, each for another customer. */
export const atOnce = 100;

/** The round that is not recorded, because V8 is still compiling. */
export const warmUpRound = 0;

/** What the services of one vendor have in common. */
export interface Site {
  /** The path of the vendor's private key. */
  readonly key: string;
  readonly vendorKeys: readonly string[];
  readonly shopToken: string;
}

/** The time until the last answer to simultaneous requests, and the service's CPU time. */
interface Burst {
  readonly ms: number;
  readonly cpuMs: number;
}

type Kind = 'sales' | 'activations' | 'refreshes';
type Answer = Readonly<Record<'key' | 'token', string>>;

/** A process of `lic office serve`, with the times of the requests that it has answered. */
export class MeasuredService extends RunningProcess {
  readonly bursts: Record<Kind, Burst[]> = { sales: [], activations: [], refreshes: [] };
  /** The time until the process listened. In a directory, that includes building the index. */
  startMs = 0;
  readonly #site: Site;
  #url = '';
  #sales: readonly Answer[] = [];
  #records: readonly Answer[] = [];

  private constructor(site: Site, options: readonly string[]) {
    super(process.execPath, lic, 'office', 'serve', '--listen', '127.0.0.1:0', '-k', site.key, ...options);
    this.#site = site;
  }

  static async start(site: Site, options: readonly string[]): Promise<MeasuredService> {
    const [beganMs, service] = [performance.now(), new MeasuredService(site, options)];
    const hasStarted = (): boolean => !service.isRunning || service.lines.some((line) => line.includes('Serving'));
    await until('the service listens', hasStarted, { boundMs: 900_000 });
    service.#url = (await service.line('Serving')).replace(/.* /, '');
    service.startMs = performance.now() - beganMs;
    return service;
  }

  /** Sells a desktop to new customers. */
  async sell(round: number): Promise<void> {
    const sale = { type: 'sale', reference: '1', products: { studio: 1 }, for: '1y', machines: 1 };
    const orders = Array.from({ length: atOnce }, (_, number) => ({ ...sale, customer: `buyer-${round}-${number}` }));
    this.#sales = await this.#postAll('sales', '/v1/orders', round, orders);
  }

  /** Activates a machine for each of the last sales. */
  async activate(round: number): Promise<void> {
    const machine = { hostId: `host:m${String(round).padStart(16, '0')}`, cardsVary: false, name: `pc${round}` };
    const common = { licActivation: 1, vendor: 'acme', vendorKeys: this.#site.vendorKeys, ...machine };
    const requests = this.#sales.map(({ key }) => ({ ...common, key }));
    this.#records = await this.#postAll('activations', '/v1/activate', round, requests);
  }

  /** Refreshes the machines that were activated last. */
  async refresh(round: number): Promise<void> {
    const requests = this.#records.map(({ token }) => ({ token, vendorKeys: this.#site.vendorKeys }));
    await this.#postAll('refreshes', '/v1/refresh', round, requests);
  }

  /** Posts all bodies simultaneously. Each round has its own address behind a proxy, and so its own rate limit. */
  async #postAll(kind: Kind, path: string, round: number, bodies: readonly object[]): Promise<Answer[]> {
    const [headers, token] = [{ 'x-forwarded-for': `192.0.2.${round}`, connection: 'close' }, this.#site.shopToken];
    const [beganMs, cpuBeforeMs] = [performance.now(), cpuMs(this.pid)];
    const all = await Promise.all(bodies.map((body) => askHttp(this.#url + path, { body, headers, token })));
    const burst = { ms: performance.now() - beganMs, cpuMs: cpuMs(this.pid) - cpuBeforeMs };
    if (round !== warmUpRound) this.bursts[kind].push(burst);
    const refused = all.find(({ status }) => status !== 200);
    if (refused !== undefined) throw new Error(`${path} has refused: ${JSON.stringify(refused.body)}`);
    return all.map(({ body }) => body as Answer);
  }
}
