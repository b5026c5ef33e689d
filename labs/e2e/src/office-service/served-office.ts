import { writeFile } from 'node:fs/promises';
import { ed25519Scheme, keyIdOf } from '@lic/core';
import { askHttp, type HttpRequest } from '@lic/support/http-client';
import { LicProcess } from '@lic/support/lic-process';
import { runLic } from '@lic/support/run-lic';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { Office, type Order, Sales } from '@lic/vendor';

export const vendorKey = await ed25519Scheme.generate();

/** The body of `/v1/activate` for the machine with this number. */
export function activation(key: string, machine: number, fields: object = {}) {
  const hostId = `host:m${String(machine).padStart(16, '0')}`;
  const vendorKeys = [keyIdOf(vendorKey.publicKey)];
  return {
    licActivation: 1,
    vendor: 'acme',
    key,
    hostId,
    cardsVary: false,
    name: `pc${machine}`,
    vendorKeys,
    ...fields,
  };
}

/** An office in a temporary directory, and the processes of `lic office serve` on it. */
export class ServedOffice implements AsyncDisposable {
  readonly folder: TemporaryDirectory;
  readonly office: Office;
  readonly sales: Sales;
  /** The URL of the service that was started last. */
  url = '';
  readonly #started: LicProcess[] = [];

  private constructor(folder: TemporaryDirectory, office: Office) {
    this.folder = folder;
    this.office = office;
    this.sales = new Sales(office);
  }

  static async make(): Promise<ServedOffice> {
    const folder = await TemporaryDirectory.make();
    await writeFile(folder.at('vendor.key'), vendorKey.privateKeyPem, { mode: 0o600 });
    const served = new ServedOffice(folder, await Office.create(folder.at('office'), { vendor: 'acme' }));
    await served.writeCatalog();
    return served;
  }

  writeCatalog(settings: object = {}): Promise<void> {
    const products = { studio: { features: [{ name: 'compare', version: '1' }] } };
    return writeFile(this.folder.at('office/catalog.yaml'), JSON.stringify({ vendor: 'acme', products, ...settings }));
  }

  /** Starts the service. A `-k` among the options comes before the usual key. */
  launch(...options: readonly string[]): LicProcess {
    const place = ['--office', this.folder.at('office'), '--listen', '127.0.0.1:0'];
    const service = new LicProcess('office', 'serve', ...place, ...options, '-k', this.folder.at('vendor.key'));
    this.#started.push(service);
    return service;
  }

  /** Starts the service, and waits until it listens. */
  async start(...options: readonly string[]): Promise<LicProcess> {
    const service = this.launch(...options);
    this.url = (await service.line('Serving')).replace(/.* /, '');
    return service;
  }

  /** Records a sale for two machines, and returns its key. */
  async sell(customer: string, order: Partial<Order> = {}): Promise<string> {
    return (await this.sales.sell({ customer, products: { studio: 1 }, for: '1y', machines: 2, ...order })).key;
  }

  /** Runs a clerk's command, whose arguments are separated by spaces. */
  lic(command: string) {
    return runLic(command.split(' '), { LIC_OFFICE: this.folder.at('office') });
  }

  /** Each request has its own connection, because the service may close an idle one while a test computes. */
  ask(path: string, request?: HttpRequest) {
    return askHttp(this.url + path, { ...request, headers: { connection: 'close', ...request?.headers } });
  }

  activate(...machine: Parameters<typeof activation>) {
    return this.ask('/v1/activate', { body: activation(...machine) });
  }

  refresh(token: string) {
    return this.ask('/v1/refresh', { body: { token, vendorKeys: [keyIdOf(vendorKey.publicKey)] } });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const service of this.#started) await service[Symbol.asyncDispose]();
    await this.folder[Symbol.asyncDispose]();
  }
}
