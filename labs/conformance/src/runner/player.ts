import type { FakeServerOptions } from '@lic/support/fake-server';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import type { Fields } from '../driver-protocol.ts';
import { Gate } from '../servers/gate.ts';
import type { Target } from '../servers/servers.ts';
import { TlsFake } from '../servers/tls-fake.ts';
import type { Driver } from './driver.ts';
import { answerTo, type Channel, Product, Seat } from './product.ts';
import type { Trace } from './trace.ts';

/** What a product differs in. */
export type ProductOptions = Partial<Omit<Fields<'open'>, 'client'>> & { readonly driver?: Driver };

const warmDrivers = new WeakSet<Driver>();

/** One client library in one scenario. Whatever it starts ends with the scenario. */
export class Player {
  readonly trace: Trace;
  /** The reason for each time that the scenario has started again. */
  readonly replays: string[] = [];
  readonly #channel: Channel;
  readonly #start: (variables: NodeJS.ProcessEnv) => Driver;
  readonly #drivers: Driver[] = [];
  readonly #products: { readonly product: Product; readonly driver: Driver }[] = [];
  readonly #resources: AsyncDisposable[] = [];

  constructor(channel: Channel, start: (variables: NodeJS.ProcessEnv) => Driver) {
    this.trace = channel.trace;
    this.#channel = channel;
    this.#start = start;
  }

  /** What its drivers have written to standard error. */
  get errorOutput(): string {
    return [this.#channel.driver, ...this.#drivers].flatMap(({ errorOutput }) => errorOutput || []).join('\n');
  }

  /** Creates a client, of `ann` on `desk`. */
  async open({ addresses, activation, vendorKeys }: Target, options: ProductOptions = {}): Promise<Product> {
    const { driver = this.#channel.driver, ...fields } = options;
    const { trace } = this;
    const source = activation === undefined ? { servers: addresses && [...addresses] } : { activation };
    const access = { vendor: 'acme', ...source, vendorKeys: [...vendorKeys] };
    const defaults = { ...access, user: 'ann', host: 'desk', controlWaitMs: Math.round(trace.timeoutMs * 0.75) };
    const product = await Product.open({ driver, trace }, { ...defaults, ...fields });
    this.#products.push({ product, driver });
    return product;
  }

  /** Creates a client, and takes one seat with it. */
  async checkout(target: Target, feature: string, options: ProductOptions = {}): Promise<Seat> {
    return (await this.open(target, options)).checkout(feature);
  }

  /** Lets a driver load its code for TLS and signatures, for which a new JVM needs longer than a short wait lasts. */
  async warmUp(driver = this.#channel.driver): Promise<void> {
    if (warmDrivers.has(driver)) return;
    const server = await this.fake({ features: [{ name: 'compare', version: '12.0', count: 1 }] });
    const product = await this.open(server, { driver });
    await product.checkout('compare');
    await product.close();
    warmDrivers.add(driver);
  }

  /** Opens a borrow on `desk`. */
  openBorrow(target: Target, options: Pick<Fields<'openBorrow'>, 'file' | 'feature'> & Partial<Fields<'openBorrow'>>) {
    const { driver, trace } = this.#channel;
    const defaults = { seat: driver.newHandle(), vendor: 'acme', host: 'desk', vendorKeys: [...target.vendorKeys] };
    return Seat.of(this.#channel, driver.send({ do: 'openBorrow', ...defaults, ...options }, trace));
  }

  /** Starts another driver with these environment variables. */
  startDriver(variables: NodeJS.ProcessEnv): Driver {
    this.trace.note(`starting a driver with ${JSON.stringify(variables)}`);
    const driver = this.#start(variables);
    this.#drivers.push(driver);
    return driver;
  }

  /** `kill -9` of a driver that it has started. */
  async kill(driver: Driver): Promise<void> {
    this.#drivers.splice(this.#drivers.indexOf(driver), 1);
    await driver.kill();
  }

  async hostId(): Promise<string | undefined> {
    return (await answerTo(this.#channel.driver.send({ do: 'hostId' }, this.trace))).hostId;
  }

  async fake(options: FakeServerOptions): Promise<TlsFake> {
    return this.own(await TlsFake.listen(options, this.trace));
  }

  async gate(address: string): Promise<Gate> {
    return this.own(await Gate.before(address));
  }

  /** A path in a new directory. */
  async file(name: string): Promise<string> {
    return this.own(await TemporaryDirectory.make()).at(name);
  }

  /** Closes the clients, and then their servers. Throws if a client can't be closed. */
  async finish(): Promise<void> {
    const open = this.#products.filter(({ driver }) => driver === this.#channel.driver);
    try {
      await Promise.all([...open.map(({ product }) => product.close()), ...this.#drivers.map((one) => one.end())]);
    } finally {
      for (const resource of this.#resources) await resource[Symbol.asyncDispose]();
    }
  }

  /** Ends a resource with the scenario, after the clients. */
  own<Resource extends AsyncDisposable>(resource: Resource): Resource {
    this.#resources.push(resource);
    return resource;
  }
}
