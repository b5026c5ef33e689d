import { type LicenseFeature, signLicense, type Terms } from '@lic/core';
import { type FakeServerOptions, vendor } from '@lic/support/fake-server';
import type { Fields } from '../driver-protocol.ts';
import type { Driver } from '../runner/driver.ts';
import { Refusal } from '../runner/expectations.ts';
import { answerTo, type Channel, Product } from '../runner/product.ts';
import type { Trace } from '../runner/trace.ts';
import { TlsFake } from '../servers/tls-fake.ts';
import type { Login } from './machine/login.ts';
import { disks, type Machine } from './machine/machine.ts';
import type { Processes } from './machine/processes.ts';

/** One input for all clients. */
export interface Case {
  /** The product's vendor. Each case has its own, so that cases can share processes. */
  readonly vendor: string;
  /** The login of each process that it may use. */
  readonly logins: readonly Login[];
  /** What was generated, for the report of a failure. */
  readonly input: unknown;
  /** Adds to the desk's verdict, and throws if a result is wrong whatever the other clients do. */
  play(desk: Desk): Promise<void>;
}

/** What a license differs in. */
export type LicenseChanges = Partial<Terms> & { readonly issuedAt?: string; readonly privateKeyPem?: string };

/** The feature that all products ask for. */
export const cad = { name: 'cad', version: '12.0', count: 1 } satisfies LicenseFeature;

/** The result of a call, or the client's refusal. */
export function orRefusal<Value>(call: Promise<Value>): Promise<Value | Refusal> {
  return call.catch((error: unknown) => {
    if (error instanceof Refusal) return error;
    throw error;
  });
}

/** The machine during one case. */
export class Desk {
  readonly machine: Machine;
  readonly processes: Processes;
  /** The observations that must be the same for all clients. */
  readonly verdict: string[] = [];
  readonly #case: Case;
  readonly #trace: Trace;
  readonly #products = new Map<Product, Driver>();
  readonly #servers: TlsFake[] = [];

  constructor(played: Case, { machine, processes, trace }: { machine: Machine; processes: Processes; trace: Trace }) {
    this.machine = machine;
    this.processes = processes;
    this.#case = played;
    this.#trace = trace;
  }

  /** A license without servers, by default for one permanent seat. */
  sign(id: string, feature: Partial<LicenseFeature> = {}, changes: LicenseChanges = {}): Promise<string> {
    const { issuedAt = '2020-01-01T00:00:00Z', privateKeyPem = vendor.privateKeyPem, ...more } = changes;
    const features = [{ ...cad, ...feature }];
    const terms = { vendor: this.#case.vendor, licensee: 'Ann', servers: [], features, ...more };
    return signLicense({ terms, id, issuedAt, privateKeyPem });
  }

  /** Starts or wakes the process with this number. */
  async channel(process = 0): Promise<Channel> {
    return { driver: await this.processes.get(process, this.#case.logins[process]!), trace: this.#trace };
  }

  /** Starts a product that accepts local licenses. */
  async open(options: Partial<Omit<Fields<'open'>, 'client'>>, process = 0): Promise<Product> {
    const channel = await this.channel(process);
    const trust = { vendor: this.#case.vendor, vendorKeys: [vendor.publicKey] };
    const defaults = { user: 'ann', host: 'desk', controlWaitMs: this.#trace.timeoutMs / 2, localLicenses: true };
    const product = await Product.open(channel, { ...trust, ...defaults, ...options });
    this.#products.set(product, channel.driver);
    return product;
  }

  async hostId(): Promise<string | undefined> {
    const { driver, trace } = await this.channel();
    const answer = await orRefusal(answerTo(driver.send({ do: 'hostId' }, trace)));
    if (answer instanceof Refusal && answer.code !== 'HOST_ID_UNKNOWN') throw answer;
    return answer instanceof Refusal ? undefined : answer.hostId;
  }

  /** Starts a fake server, by default of the product's vendor. */
  async serve(options: Partial<FakeServerOptions> = {}, port = 0): Promise<TlsFake> {
    const license = { vendor: this.#case.vendor, id: 'SITE', features: [{ ...cad, count: 99 }] };
    const server = await TlsFake.listen({ ...license, ...options }, this.#trace, port);
    this.#servers.push(server);
    return server;
  }

  /** Ends the faults, and closes the products and then their servers. */
  async finish(): Promise<void> {
    const { drivers } = this.processes;
    try {
      this.machine.delaySyncs(0);
      for (const driver of drivers) driver.resume();
      for (const disk of disks) await this.machine.setDisk(disk, 'ok');
      for (const [product, driver] of this.#products) if (drivers.includes(driver)) await product.close();
    } finally {
      for (const server of this.#servers) await server[Symbol.asyncDispose]();
    }
  }
}
