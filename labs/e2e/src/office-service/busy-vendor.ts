import { ed25519Scheme, keyIdOf } from '@lic/core';
import { askHttp } from '@lic/support/http-client';
import { runLic } from '@lic/support/run-lic';
import { sleep } from '@lic/support/waiting';
import { withProof } from '@lic/vendor/internal';
import { activation, vendorKey } from './served-office.ts';

/** A service as its users reach it. */
export interface Front {
  readonly url: string;
  readonly ca: Buffer;
  readonly shopToken: string;
  /** The environment of a clerk's commands. */
  readonly clerk: NodeJS.ProcessEnv;
}

/** What the service has answered about one sale for desktops. */
export interface DesktopSale {
  readonly customer: string;
  readonly key: string;
  /** The host ids that got a file, and those of them that have not deactivated. */
  readonly signed: Set<string>;
  readonly active: Set<string>;
}

/** The pause of a caller before it repeats a failed request. */
const repeatMs = 100;

/** A shop, desktops, rival servers and a clerk, who all work without a break, and repeat what fails. */
export class BusyVendor {
  readonly desktops: DesktopSale[] = [];
  /** For each sale for servers, the identity keys that got a license. */
  readonly servers = new Map<string, string[]>();
  /** How many rounds each kind of user has completed. */
  readonly rounds = { desktops: 0, servers: 0, clerk: 0 };
  /** When the last request succeeded that had failed before, by `performance.now()`. */
  recoveredAtMs = 0;
  /** The number of attempts that have failed. */
  failures = 0;
  readonly #front: Front;
  readonly #work: Promise<unknown>;
  #isStopping = false;
  #requests = 0;

  constructor(front: Front) {
    this.#front = front;
    this.#work = Promise.all([
      this.#loop('desktops', (round) => this.#sellToDesktops(`desks-${round}`)),
      this.#loop('servers', (round) => this.#sellToServers(`site-${round}`)),
      this.#loop('clerk', (round) => this.#addSeat(`PO-${round}`)),
    ]);
    this.#work.catch(() => (this.#isStopping = true));
  }

  /** Waits until every kind of user has begun and completed a round. */
  async progress(): Promise<void> {
    const before = Object.values(this.rounds);
    while (Object.values(this.rounds).some((count, at) => count < (before[at] ?? 0) + 2))
      await Promise.race([this.#work, sleep(repeatMs)]);
  }

  /** Lets each user complete the round. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await this.#work;
  }

  async #loop(kind: keyof BusyVendor['rounds'], round: (number: number) => Promise<void>): Promise<void> {
    for (; !this.#isStopping; this.rounds[kind]++) await round(this.rounds[kind]);
  }

  /** Sells two places. Four machines race for them, the winners leave, and two more race for the one early move. */
  async #sellToDesktops(customer: string): Promise<void> {
    const key = await this.#sell(customer, { machines: 2 });
    await this.#post('/v1/orders', { type: 'addOn', customer, reference: 'add-on', products: { studio: 1 } });
    const sale = { customer, key, signed: new Set<string>(), active: new Set<string>() };
    this.desktops.push(sale);
    const race = async (machines: readonly number[]) => {
      const answers = await Promise.all(
        machines.map((n) => this.#post('/v1/activate', activation(key, n), 'NO_PLACES')),
      );
      const records = answers.filter((answer) => answer !== undefined);
      for (const { hostId } of records) for (const hosts of [sale.signed, sale.active]) hosts.add(hostId);
      return records;
    };
    for (const { token, hostId } of await race([1, 2, 3, 4])) {
      await this.#post('/v1/refresh', { token, vendorKeys: [keyIdOf(vendorKey.publicKey)] });
      await this.#post('/v1/deactivate', { token });
      sale.active.delete(hostId);
    }
    await race([5, 6]);
  }

  /** Two single servers register with one key simultaneously. */
  async #sellToServers(customer: string): Promise<void> {
    const key = await this.#sell(customer, {});
    const register = async (n: number): Promise<string[]> => {
      const identity = await ed25519Scheme.generate();
      const own = { servers: [`tls://lic${n}.example.com:7411`], rank: 1, hostId: `host:m${String(n).repeat(16)}` };
      const body = await withProof('register', { licSetup: 1, key, run: String(n).repeat(16), ...own }, identity);
      return (await this.#post('/v1/servers/register', body, 'NEEDS_CLERK'))?.issued ? [identity.publicKey] : [];
    };
    this.servers.set(customer, (await Promise.all([1, 2].map(register))).flat());
  }

  async #addSeat(reference: string): Promise<void> {
    await this.#repeat(async () => {
      const args = ['issue', 'regular', '--add', 'studio=1', '--reference', reference];
      const { code, stderr } = await runLic(args, this.#front.clerk);
      if (code !== 0 && !/UNAVAILABLE/.test(stderr)) throw new Error(`lic issue has failed: ${stderr}`);
      return code === 0 || undefined;
    });
  }

  async #sell(customer: string, terms: object): Promise<string> {
    const sale = { type: 'sale', customer, reference: 'sale', products: { studio: 1 }, for: '1y', ...terms };
    return (await this.#post('/v1/orders', sale)).key;
  }

  /** Posts until the service decides. Resolves to its answer, or to undefined for the refusal that is `expected`. */
  async #post(path: string, body: object, expected?: string) {
    const { url, ca, shopToken: token } = this.#front;
    const answer = await this.#repeat(async () => {
      // Customers have different addresses, each with its own rate limit.
      const localAddress = `127.0.1.${1 + (this.#requests++ % 200)}`;
      const request = { body, ca, token, localAddress, headers: { connection: 'close' } };
      const got = await askHttp(url + path, request).catch(() => undefined);
      return (got?.status ?? 500) < 500 ? got : undefined;
    });
    if (answer.status === 200) return answer.body;
    if (answer.body.error?.code !== expected) throw new Error(`${path} has refused: ${JSON.stringify(answer.body)}`);
    return undefined;
  }

  async #repeat<Answer>(attempt: () => Promise<Answer | undefined>): Promise<Answer> {
    const endMs = performance.now() + 60_000;
    for (let failures = 0; performance.now() < endMs; failures++) {
      const answer = await attempt();
      if (answer !== undefined) {
        if (failures > 0) this.recoveredAtMs = performance.now();
        return answer;
      }
      this.failures++;
      await sleep(repeatMs);
    }
    throw new Error('a request has failed for a minute');
  }
}
