import type { LookupFunction } from 'node:net';
import { freeBasePort } from './free-ports.ts';
import { type Backend, type Balancing, HostingBalancer, whyNoHaproxy } from './haproxy.ts';
import { type HostedRoute, HostingVendor } from './hosting-vendor.ts';
import { askHttp } from './http-client.ts';
import { RunningProcess } from './lic-process.ts';
import { PostgresCluster, type PostgresOptions, whyNoPostgres } from './postgres.ts';
import { until } from './waiting.ts';

/** The reason for skipping tests that need a {@link HostingCluster}; undefined if its programs are installed. */
export const whyNoHostingCluster: string | undefined = whyNoPostgres ?? whyNoHaproxy;

/** A transport's `lookup` for the cluster's addresses: their name is sent with TLS, and no name server is asked. */
export const loopbackLookup: LookupFunction = (_host, _options, found) => found(null, '127.0.0.1', 4);

/** Options of {@link HostingCluster.start}. */
export interface HostingClusterOptions {
  /** The features of the catalog's product `studio`. */
  readonly features: readonly object[];
  /** Default: 2. */
  readonly processes?: number;
  /** Each balancer has one address in the catalog. Default: 1. */
  readonly balancers?: number;
  /** Default: `hash`. */
  readonly balancing?: Balancing;
  /** Whether PostgreSQL has two standbys under `ANY 1`. Default: none. */
  readonly hasStandbys?: boolean;
  /** The catalog's page for renewals. Default: none. */
  readonly renewUrl?: string;
  /** The path of the `lic` of the office and the processes. Default: that of the working tree. */
  readonly lic?: string;
  /** Lines for `postgresql.conf`. */
  readonly settings?: PostgresOptions['settings'];
}

/** One `lic hosting serve` of a {@link HostingCluster}. It keeps its ports when it is restarted. */
export class HostingProcess implements Backend, AsyncDisposable {
  readonly port: number;
  readonly httpPort: number;
  readonly monitoringUrl: string;
  /** The path of the `lic` that the next start runs. At first it is the vendor's. */
  lic: string;
  readonly #vendor: HostingVendor;
  readonly #data: string;
  #child: RunningProcess | undefined;

  constructor(port: number, vendor: HostingVendor, data: string) {
    this.port = port;
    this.httpPort = port + 1;
    this.monitoringUrl = `http://127.0.0.1:${this.httpPort}`;
    this.lic = vendor.lic;
    this.#vendor = vendor;
    this.#data = data;
  }

  /** The process of the last start. */
  get child(): RunningProcess {
    if (this.#child === undefined) throw new Error('The hosting process was never started.');
    return this.#child;
  }

  /** Starts the process with these further options, and waits until it listens. */
  async start(...options: readonly string[]): Promise<void> {
    const { officeUrl, directory } = this.#vendor;
    const sources = ['--office-url', officeUrl, '--secret', directory.at('hosting.secret'), '--data', this.#data];
    const ports = ['--listen', `127.0.0.1:${this.port}`, '--http-listen', `127.0.0.1:${this.httpPort}`];
    const proxies = ['--trusted-proxy', '127.0.0.1'];
    const args = ['hosting', 'serve', ...sources, ...ports, ...proxies, ...options, '--json'];
    this.#child = new RunningProcess(process.execPath, this.lic, ...args);
    await this.#child.line('"ready"');
  }

  /** The answer of `/health`. */
  async health(): Promise<{ readonly ok: boolean; readonly problems: readonly string[] }> {
    return (await askHttp(`${this.monitoringUrl}/health`)).body;
  }

  /** The value of one series of `/metrics`, such as `lic_hosting_sessions`. */
  async metric(series: string): Promise<number> {
    const { body } = await askHttp(`${this.monitoringUrl}/metrics`);
    const line = String(body)
      .split('\n')
      .find((one) => one.startsWith(`${series} `));
    if (line === undefined) throw new Error(`The metrics lack ${series}.`);
    return Number(line.slice(series.length));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#child?.[Symbol.asyncDispose]();
  }
}

/** A real office, and hosting processes on a real PostgreSQL behind real HAProxys, all on loopback. */
export class HostingCluster implements AsyncDisposable {
  /** It runs only the office. */
  readonly vendor: HostingVendor;
  readonly postgres: PostgresCluster;
  readonly processes: HostingProcess[] = [];
  readonly balancers: HostingBalancer[] = [];

  private constructor(vendor: HostingVendor, postgres: PostgresCluster) {
    this.vendor = vendor;
    this.postgres = postgres;
  }

  /** Starts everything. */
  static async start(options: HostingClusterOptions): Promise<HostingCluster> {
    const cluster = await HostingCluster.prepare(options);
    return cluster.#orDispose(() => cluster.serve());
  }

  /** Starts only the office and PostgreSQL, so that the caller can fill them before {@link serve}. */
  static async prepare(options: HostingClusterOptions): Promise<HostingCluster> {
    const { features, settings } = options;
    const postgres = await PostgresCluster.start(settings && { settings });
    const vendor = await HostingVendor.withoutHosting(features, options.lic).catch(async (error: unknown) => {
      await postgres[Symbol.asyncDispose]();
      throw error;
    });
    const cluster = new HostingCluster(vendor, postgres);
    return cluster.#orDispose(() => cluster.#setUp(options));
  }

  /** The URL of the processes' database, which is named `seats`. */
  get data(): string {
    return this.postgres.url('seats');
  }

  /** Starts the processes with these further options, and the balancers. */
  async serve(...options: readonly string[]): Promise<void> {
    await Promise.all(this.processes.map((process) => process.start(...options)));
    await until('all processes are healthy', async () => {
      const answers = await Promise.all(this.processes.map((process) => process.health()));
      return answers.every(({ ok }) => ok);
    });
    for (const balancer of this.balancers) await balancer.start();
    await this.untilUp();
  }

  /** Waits until every balancer that runs sends connections to every process. */
  async untilUp(): Promise<void> {
    for (const balancer of this.balancers.filter(({ isRunning }) => isRunning))
      await until('HAProxy sees all processes', async () => (await balancer.backends()).every(({ isUp }) => isUp));
  }

  /** The addresses that the office gives the customer with this access. They need {@link loopbackLookup}. */
  addressesOf({ id }: HostedRoute['access']): string[] {
    // An access id has the form `LABEL.REST`.
    return this.#addresses(id.slice(0, id.indexOf('.')));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.balancers, ...this.processes].map((part) => part[Symbol.asyncDispose]()));
    await Promise.all([this.vendor[Symbol.asyncDispose](), this.postgres[Symbol.asyncDispose]()]);
  }

  async #setUp(options: HostingClusterOptions): Promise<void> {
    const { processes = 2, balancers = 1, balancing = 'hash', hasStandbys = false } = options;
    if (hasStandbys) await this.postgres.addQuorum();
    await this.postgres.createDatabase('seats');
    while (this.processes.length < processes)
      this.processes.push(new HostingProcess(await freeBasePort(), this.vendor, this.data));
    while (this.balancers.length < balancers)
      this.balancers.push(await HostingBalancer.make(this.vendor.directory, this.processes, balancing));
    this.vendor.renewUrl = options.renewUrl;
    await this.vendor.writeCatalog(...this.#addresses('*'));
  }

  #addresses(label: string): string[] {
    return this.balancers.map(({ port }, index) => `tls://${label}.seats${index + 1}.test:${port}`);
  }

  async #orDispose(step: () => Promise<void>): Promise<this> {
    try {
      await step();
      return this;
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }
}
