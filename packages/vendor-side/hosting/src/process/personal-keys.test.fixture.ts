import { personalPublicKeyOf } from '@lic/core/internal';
import { silentLogger } from '@lic/interfaces';
import type { ControlRequest } from '@lic/protocol';
import { administrationAgent, type ServerMessage } from '@lic/protocol/internal';
import { type HostingPullAnswer, hostedIdentityOf, personalAccessIdOf } from '@lic/vendor/internal/hosting';
import { TestClient, TestCustomer, vendor } from '../customer/customer.test.fixture.ts';
import { startCustomerServer } from '../customer/customer-server.ts';
import type { StoredCustomer } from '../storage/hosting-storage.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { type Hosting, startHosting } from './start-hosting.ts';
import { accessIdOf, certificateSha256, helloOf, labelOf, secretOf } from './testing/hosting-world.ts';

export const label = labelOf(1);
export const checkout = { t: 'checkout', feature: 'cad', count: 1 };

/** The code of a denial or an error, or else the answer's type. */
function outcomeOf(answer: ServerMessage): string {
  if (answer.t === 'denied') return answer.denial.code;
  return answer.t === 'error' ? answer.code : answer.t;
}

/** A hosting process with a real server on virtual time. Its only customer has one seat. */
export class KeyedCustomer extends TestCustomer {
  readonly hostingStorage = delayedStorage(this.runtime, this.delay);
  readonly seen = { starts: 0, pulls: 0, reads: 0 };
  readonly sale: HostingPullAnswer = {
    revision: 1,
    file: 1,
    accessIds: [accessIdOf(1)],
    hasEnded: false,
    isFirstStart: true,
    vendorKeys: [vendor.publicKey],
  };
  isOfficeUp = true;
  hosting!: Hosting;
  #numbers = 1_000;

  static async start(): Promise<KeyedCustomer> {
    const customer = new KeyedCustomer();
    customer.identity = await hostedIdentityOf(secretOf(1), label);
    customer.sale.license = await customer.sell([{ name: 'cad', version: '1', count: 1 }]);
    customer.hosting = await customer.until(customer.#startProcess());
    (await customer.dial(accessIdOf(1))).close();
    return customer;
  }

  async administer(request: ControlRequest): Promise<void> {
    await this.until(this.hosting.administer(label, request));
  }

  /** Gives the name a new key, and returns its access id. */
  async issue(name: string, terms: { readonly forMs?: number } = {}): Promise<string> {
    const key = await personalPublicKeyOf(String(this.#numbers++));
    await this.administer({ verb: 'userAdd', users: [{ name, key }], replace: true, ...terms });
    return personalAccessIdOf(label, key);
  }

  /** Connects through the gate. The client claims to be Eve, and an administration command. */
  open(
    accessId: string,
    processId?: number,
    hello: object = {},
  ): { readonly client: TestClient; readonly answer: Promise<ServerMessage> } {
    const client = new TestClient(this.runtime, 'eve', this.#numbers++);
    this.hosting.accept({ ...client.connection, certificateSha256 });
    const { nonce, access } = helloOf(accessId);
    return { client, answer: client.greet(processId, { nonce, access, agent: administrationAgent, ...hello }) };
  }

  async dial(accessId: string, processId?: number): Promise<TestClient> {
    const { client, answer } = this.open(accessId, processId);
    await this.until(answer);
    return client;
  }

  async outcome(answer: Promise<ServerMessage>): Promise<string> {
    return outcomeOf(await this.until(answer));
  }

  /** Runs a program that takes the seat and exits, and returns its outcome. */
  async attempt(accessId: string): Promise<string> {
    const { client, answer } = this.open(accessId);
    const greeting = await this.outcome(answer);
    const outcome = greeting === 'welcome' ? await this.outcome(client.request(checkout)) : greeting;
    if (outcome === 'granted') await this.until(client.request({ t: 'goodbye' }));
    client.close();
    return outcome;
  }

  #startProcess(): Promise<Hosting> {
    return startHosting({
      runtime: this.runtime,
      logger: silentLogger,
      secret: secretOf(1),
      storage: { ...this.hostingStorage, customer: (name) => this.#countingReads(this.hostingStorage.customer(name)) },
      sendPull: async () => {
        this.seen.pulls++;
        await this.delay.wait();
        if (!this.isOfficeUp) throw new Error('The office is down.');
        return { ...this.sale };
      },
      startServer: async (options) => {
        this.seen.starts++;
        this.server = await startCustomerServer(options);
        return this.server;
      },
    });
  }

  #countingReads(stored: StoredCustomer): StoredCustomer {
    const read: StoredCustomer['read'] = (document) => {
      this.seen.reads++;
      return stored.read(document);
    };
    return { ...stored, read };
  }
}
