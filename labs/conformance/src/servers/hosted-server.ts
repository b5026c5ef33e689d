import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { connectTo, type ServerConnection } from '@lic/client';
import {
  adminKeyOf,
  formatPersonalKey,
  personalPublicKeyOf,
  personalSecretBytes,
  personalSecretOf,
} from '@lic/core/internal';
import { openDirectoryStorage, startHosting } from '@lic/hosting';
import { silentLogger } from '@lic/interfaces';
import { verbResults } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { type HostedRoute, HostingVendor } from '@lic/support/hosting-vendor';
import { askHttp } from '@lic/support/http-client';
import { until } from '@lic/support/waiting';
import { tls } from '@lic/transport-tcp';
import { labelOfAccessId, parseHostingSecret } from '@lic/vendor/internal/hosting';
import { type Administrator, featuresOf, type NamedTerms, Servers, type Target } from './servers.ts';

/** The last day of the sale. A catalog has no dates, so every feature ends then. */
export const lastDayOfSale = '2098-12-31';

/** A customer's server in a real `lic hosting serve`, sold by a real office. Products need {@link HostedServer.key}. */
export class HostedServer extends Servers implements AsyncDisposable {
  readonly addresses: readonly string[];
  readonly vendorKeys: readonly string[];
  /** The sale itself is the office's first entry, and the key's first use issues this file. */
  readonly licenseId = 'test-0002';
  readonly activation: string;
  readonly key: string;
  readonly vendor: HostingVendor;
  readonly #otherKeys = new Map<string, Promise<string>>();
  readonly #access: HostedRoute['access'];
  readonly #token = randomBytes(32).toString('base64url');
  /** Products of hosted seats dial only the addresses of their record, so this relay puts those of gates into it. */
  readonly #relay = createServer((request, response) => {
    this.#forward(request, response).catch(() => response.destroy());
  });
  /** The addresses for each path of the relay. */
  readonly #detours: (readonly string[])[] = [];

  private constructor(vendor: HostingVendor, key: string, { addresses, access }: HostedRoute) {
    super();
    this.addresses = addresses;
    this.vendorKeys = [vendor.vendorKey];
    this.activation = vendor.officeUrl;
    this.key = key;
    this.vendor = vendor;
    this.#access = access;
  }

  /** Sells the features, and applies their rules as the customer's policy. */
  static async start(terms: readonly NamedTerms[]): Promise<HostedServer> {
    const vendor = await HostingVendor.start(featuresOf(terms).map(({ expiresAt: _, ...feature }) => feature));
    try {
      const key = await vendor.sell('test', lastDayOfSale);
      const server = new HostedServer(vendor, key, await vendor.redeem(key));
      await server.#addAdministrator();
      await server.applyPolicy(terms);
      await once(server.#relay.listen(0, '127.0.0.1'), 'listening');
      return server;
    } catch (error) {
      await vendor[Symbol.asyncDispose]();
      throw error;
    }
  }

  behind(gates: readonly { readonly address: string }[]): Target {
    const detour = this.#detours.push(gates.map(({ address }) => address)) - 1;
    const { port } = this.#relay.address() as AddressInfo;
    return { activation: `http://127.0.0.1:${port}/${detour}`, vendorKeys: this.vendorKeys };
  }

  /** The key of a further customer, who buys the same features at the first call. */
  keyOf(customer: string): Promise<string> {
    const key = this.#otherKeys.get(customer) ?? this.vendor.sell(customer, lastDayOfSale);
    this.#otherKeys.set(customer, key);
    return key;
  }

  /** Issues a personal key, as `lic user add` does. */
  async addUser(name: string, options: { replace?: boolean; isJob?: boolean; forMs?: number } = {}): Promise<string> {
    const secret = personalSecretOf(randomBytes(personalSecretBytes));
    const users = [{ name, key: await personalPublicKeyOf(secret) }];
    const { label, added } = verbResults.userAdd.parse(await this.admin({ verb: 'userAdd', users, ...options }));
    const check = added[0]?.check;
    if (check === undefined) throw new Error(`${name} has a key already.`);
    return formatPersonalKey({ label, secret, check });
  }

  async removeUser(name: string): Promise<void> {
    await this.admin({ verb: 'userRemove', names: [name] });
  }

  async requirePersonalKeys(): Promise<void> {
    await this.admin({ verb: 'userRequire', isRequired: true });
  }

  /** Whether the hosting process runs no customer's server. */
  async isAsleep(): Promise<boolean> {
    const metrics = await askHttp(`${this.vendor.monitoringUrl}/metrics`);
    return String(metrics.body).includes('\nlic_hosting_awake_customers 0\n');
  }

  /** Closes the administrator's connection, which would keep the server awake. */
  async untilAsleep(): Promise<void> {
    this.disconnect();
    await until('the server sleeps', () => this.isAsleep());
  }

  /** Connects with the customer's proof. */
  #dial(): Promise<ServerConnection> {
    const trust = { vendorKey: this.vendorKeys, access: this.#access };
    return connectTo(this.vendor.address, { ...trust, transports: [tls()], connectTimeoutMs: 60_000 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disconnect();
    this.#relay.close().closeAllConnections();
    await this.vendor[Symbol.asyncDispose]();
  }

  protected get route() {
    return { servers: this.addresses, access: this.#access, vendorKey: this.vendorKeys };
  }

  protected async connect(): Promise<Administrator> {
    return { token: this.#token, connection: await this.#dial() };
  }

  /** No command gives a hosted customer its first administrator, so this opens the directory between two processes. */
  async #addAdministrator(): Promise<void> {
    const { vendor } = this;
    const label = labelOfAccessId(this.#access.id);
    if (label === undefined) throw new Error(`${this.#access.id} is no access id.`);
    // The first connection creates the customer's log.
    (await this.#dial()).close();
    await vendor.stopHosting();
    const context = { runtime, logger: silentLogger };
    const storage = await openDirectoryStorage(vendor.data, context);
    try {
      const sendPull = () => Promise.reject(new Error('The stored answer is enough.'));
      await using hosting = await startHosting({
        ...context,
        storage,
        secret: await vendor.secret(parseHostingSecret),
        sendPull,
      });
      const { publicKey: key } = await adminKeyOf(this.#token);
      await hosting.administer(label, { verb: 'adminAdd', name: 'root', key, role: 'admin' });
    } finally {
      await storage.close();
    }
    await vendor.startHosting();
  }

  async #forward(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [, detour, path] = /^\/(\d+)(.*)/.exec(request.url ?? '') ?? [];
    const answer = await askHttp(`${this.activation}${path}`, { body: await text(request) });
    const { status = 502 } = answer;
    const body: unknown = status === 200 ? { ...answer.body, addresses: this.#detours[Number(detour)] } : answer.body;
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }
}
