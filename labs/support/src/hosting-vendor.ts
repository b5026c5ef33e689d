import { readFile, writeFile } from 'node:fs/promises';
import { keyIdOf } from '@lic/core';
import { askHttp } from './http-client.ts';
import { lic, RunningProcess } from './lic-process.ts';
import { runLic } from './run-lic.ts';
import { TemporaryDirectory } from './temporary-directory.ts';

/** What a client needs of the record that a hosted key is exchanged for. */
export interface HostedRoute {
  readonly addresses: readonly string[];
  readonly access: { readonly id: string; readonly secret: string };
}

/** The vendor `acme` with a real `lic office serve` and a real `lic hosting serve`, on loopback. */
export class HostingVendor implements AsyncDisposable {
  readonly directory: TemporaryDirectory;
  /** The path of the `lic` for the next command, and for the next start of a service. */
  lic = lic;
  /** The office's path or URL, and the path of the hosting process's directory. */
  office: string;
  readonly data: string;
  vendorKey = '';
  /** Each service keeps the port of its first start. */
  officeUrl = 'http://127.0.0.1:0';
  address = 'tls://127.0.0.1:0';
  monitoringUrl = '';
  /** The page for renewals in the next catalog. */
  renewUrl: string | undefined;
  readonly #features: readonly object[];
  #addresses: readonly string[] = [];
  #generation = 1;
  /** The path of the secret of an office in a database. */
  #officeSecret: string | undefined;
  #office: RunningProcess | undefined;
  #hosting: RunningProcess | undefined;

  private constructor(directory: TemporaryDirectory, features: readonly object[]) {
    this.directory = directory;
    this.office = directory.at('office');
    this.data = directory.at('seats');
    this.#features = features;
  }

  /** Starts both services. The catalog has the product `studio` with these features. */
  static async start(features: readonly object[]): Promise<HostingVendor> {
    const vendor = await HostingVendor.withoutHosting(features);
    try {
      await vendor.startHosting();
      await vendor.writeCatalog(vendor.address);
      return vendor;
    } catch (error) {
      await vendor[Symbol.asyncDispose]();
      throw error;
    }
  }

  /**
   * Starts only the office. The caller names its own hosting processes with {@link writeCatalog}. `command`: see
   * {@link HostingVendor.lic}.
   */
  static async withoutHosting(features: readonly object[], command = lic): Promise<HostingVendor> {
    const vendor = new HostingVendor(await TemporaryDirectory.make(), features);
    vendor.lic = command;
    try {
      await vendor.#setUp();
      return vendor;
    } catch (error) {
      await vendor[Symbol.asyncDispose]();
      throw error;
    }
  }

  get hostingPid(): number {
    return this.#hosting?.pid ?? 0;
  }

  /** Reads the hosting secret with `parseHostingSecret`. The office's tests import this package, so it can't import that. */
  async secret<Secret>(parse: (text: string) => Secret | undefined): Promise<Secret> {
    const secret = parse(await readFile(this.directory.at('hosting.secret'), 'utf8'));
    if (secret === undefined) throw new Error('lic has written no hosting secret.');
    return secret;
  }

  /** Raises the generation in the catalog, and writes the next secret. The hosting process takes it at its next start. */
  async replaceSecret(): Promise<void> {
    this.#generation++;
    await this.writeCatalog(...this.#addresses);
    await this.run('office', 'hosting-secret', '-o', this.directory.at('hosting.secret'));
  }

  /** Sells one hosted `studio` to the licensee `Test`, and returns the key. `term` is as for `lic sell --for`. */
  async sell(customer: string, term: string): Promise<string> {
    const order = ['--product', 'studio=1', '--licensee', 'Test', '--for', term, '--hosted'];
    return JSON.parse(await this.run('sell', customer, ...order, '--json')).key;
  }

  /** Sells as {@link sell} does, and also returns what the customer's first administrator gets. */
  async sellWithAdmin(
    customer: string,
    term = '1y',
  ): Promise<{ key: string; adminSecret: string; label: string; consoleUrl?: string }> {
    const order = ['--product', 'studio=1', '--licensee', 'Test', '--for', term, '--hosted'];
    const { key, adminSecret, consoleUrl } = JSON.parse(await this.run('sell', customer, ...order, '--json'));
    const { label } = JSON.parse(await this.run('customers', customer, '--json'));
    return { key, adminSecret, label, consoleUrl };
  }

  /** Gives the customer's first administrator a new secret, which ends the old one. */
  async replaceAdminSecret(customer: string): Promise<string> {
    return JSON.parse(await this.run('office', 'admin-secret', customer, '--replace', '--json')).adminSecret;
  }

  /** Gives the customer a new key, which ends the old one. */
  async replaceKey(customer: string): Promise<void> {
    await this.run('office', 'key', customer, '--replace');
  }

  async cancel(customer: string): Promise<void> {
    await this.run('issue', customer, '--cancel', '-k', this.directory.at('vendor.key'), '--yes');
  }

  /** Runs a clerk's command, which must succeed, and resolves to its standard output. */
  async run(...args: readonly string[]): Promise<string> {
    const variables = { LIC_OFFICE: this.office, LIC_OFFICE_SECRET: this.#officeSecret };
    const { code, stdout, stderr } = await runLic(args, variables, '', this.lic);
    if (code !== 0) throw new Error(`lic ${args.join(' ')} has failed: ${stdout}${stderr}`);
    return stdout;
  }

  /** Moves the office into an empty database. {@link writeCatalog} works only before that. */
  async moveOffice(url: string): Promise<void> {
    await this.stopOffice();
    await this.run('office', 'copy', this.office, url, '--move');
    this.#officeSecret = `${this.office}/office.secret`;
    this.office = url;
    await this.startOffice();
  }

  /** Exchanges a key, as a product does. */
  async redeem(key: string): Promise<HostedRoute> {
    const request = { licActivation: 1, vendor: 'acme', vendorKeys: [keyIdOf(this.vendorKey)], hosted: true, key };
    const { status, body } = await askHttp(`${this.officeUrl}/v1/activate`, { body: request });
    if (status !== 200) throw new Error(`The office has refused the key: ${JSON.stringify(body)}`);
    return body;
  }

  /** Writes the catalog, with these addresses for hosted seats. */
  writeCatalog(...addresses: readonly string[]): Promise<void> {
    this.#addresses = addresses;
    const products = { studio: { features: this.#features } };
    const catalog = {
      vendor: 'acme',
      hosting: { addresses, generation: this.#generation, renew: this.renewUrl },
      products,
    };
    return writeFile(`${this.office}/catalog.yaml`, JSON.stringify(catalog));
  }

  async startOffice(): Promise<void> {
    const options = ['--office', this.office, '-k', this.directory.at('vendor.key')];
    if (this.#officeSecret !== undefined) options.push('--secret', this.#officeSecret);
    this.#office = this.#start('office', 'serve', ...options, '--listen', new URL(this.officeUrl).host, '--json');
    this.officeUrl = JSON.parse(await this.#office.line('"ready"')).url;
  }

  async stopOffice(): Promise<void> {
    await this.#office?.stop('SIGTERM');
  }

  async startHosting(data = this.data): Promise<void> {
    const files = ['--secret', this.directory.at('hosting.secret'), '--data', data];
    const ports = ['--listen', new URL(this.address).host, '--http-listen', '127.0.0.1:0'];
    this.#hosting = this.#start('hosting', 'serve', '--office-url', this.officeUrl, ...files, ...ports, '--json');
    const ready = JSON.parse(await this.#hosting.line('"ready"'));
    this.address = ready.address;
    this.monitoringUrl = ready.httpUrl;
  }

  async stopHosting(): Promise<void> {
    await this.#hosting?.stop('SIGTERM');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#hosting?.[Symbol.asyncDispose]();
    await this.#office?.[Symbol.asyncDispose]();
    await this.directory[Symbol.asyncDispose]();
  }

  async #setUp(): Promise<void> {
    await Promise.all([this.run('keygen', '-o', this.directory.path), this.run('office', 'init', '--vendor', 'acme')]);
    this.vendorKey = (await readFile(this.directory.at('vendor.pub'), 'utf8')).trim();
    // The secret needs an address in the catalog, before the process has its port.
    await this.writeCatalog('tls://127.0.0.1:1');
    await this.run('office', 'hosting-secret', '-o', this.directory.at('hosting.secret'));
    await this.startOffice();
  }

  #start(...args: readonly string[]): RunningProcess {
    return new RunningProcess(process.execPath, this.lic, ...args);
  }
}
