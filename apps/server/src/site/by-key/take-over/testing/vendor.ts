import { ed25519Scheme } from '@lic/core';
import { runtime } from '@lic/runtime';
import type { SeededRandom } from '@lic/testkit';
import { Activations, Office, type ServerAnswer } from '@lic/vendor';
import { type CallContext, type CallResult, runCall, ServerDesk, withProof } from '@lic/vendor/internal';
import { catalogName } from '@lic/vendor/store';
import { MemoryStore } from '../../../../../../../packages/vendor-office/src/testing/memory-store.ts';
import type { ServerWish } from '../take-over.ts';
import type { Host } from './site.ts';

const vendor = 'acme';
const customer = 'example';
const catalog = JSON.stringify({ vendor, products: { studio: { features: [{ name: 'compare', version: '1' }] } } });
const signer = await ed25519Scheme.generate(new Uint8Array(32));

/** The real office on virtual time, with one sale and a clerk. */
export class Vendor {
  readonly #store: MemoryStore;
  readonly #desk: ServerDesk;
  readonly #context: CallContext;
  readonly #key: string;
  readonly #sales = new Map<string, ServerAnswer<'sale'>>();
  readonly #answers = new Map<string, ServerAnswer<'replace'>>();
  readonly #lists = new Map<string, CallResult<'waiting'>>();

  private constructor(store: MemoryStore, activations: Activations, key: string) {
    this.#store = store;
    this.#desk = new ServerDesk(activations);
    this.#key = key;
    this.#context = {
      office: activations.office,
      clerk: { name: 'clerk', role: 'admin' },
      order: (order, options) => activations.order(order, options),
    };
  }

  /** `secret` is the path of the office's secret, which is created if it does not exist. */
  static async open(secret: string, random: SeededRandom, now: () => number): Promise<Vendor> {
    const store = new MemoryStore({ ...runtime, now, random: (bytes) => random.bytes(bytes) });
    await store.write(catalogName, catalog);
    const activations = await Activations.open(new Office(store, { secret }), { signers: [signer.privateKeyPem] });
    const { key } = await activations.sales.sell({ customer, products: { studio: 5 }, for: '1y' });
    return new Vendor(store, activations, key);
  }

  sale(): Promise<ServerAnswer<'sale'>> {
    return this.#cached(this.#sales, '', () => this.#desk.sale({ key: this.#key }));
  }

  async post(
    host: Host,
    call: 'register' | 'replace',
    wish: ServerWish,
    run: string,
  ): Promise<ServerAnswer<'replace'>> {
    const fields = { licSetup: 1, key: this.#key, ...wish, hostId: host.hostId, run: run.padStart(16, '0') } as const;
    const request = JSON.stringify([call, fields, host.identity.publicKey]);
    return this.#cached(this.#answers, request, async () =>
      this.#desk[call](await withProof(call, fields, host.identity)),
    );
  }

  async pull(host: Host, inForce: string[], joining?: string): Promise<ServerAnswer<'pull'>> {
    const fields = { vendor, customer, atMs: this.#store.runtime.now(), inForce, joining };
    return this.#desk.pull(await withProof('pull', fields, host.identity));
  }

  /** Accepts the listed request, if there is one, and returns its summary. `crashes` ends that after the issue. */
  async accept(crashes: boolean): Promise<string | undefined> {
    const waiting = await this.#cached(this.#lists, '', () => runCall('waiting', {}, this.#context));
    const [request] = waiting.serverRequests;
    if (request === undefined || request.isBlocked === true) return undefined;
    const crash = new Error('The service has crashed.');
    this.#store.beforeWrite = () => {
      if (crashes) throw crash;
    };
    try {
      await runCall('acceptServers', { customer, reference: request.reference }, this.#context);
    } catch (error) {
      if (error !== crash) throw error;
    } finally {
      this.#store.beforeWrite = () => {};
    }
    return request.summary;
  }

  /** Most calls are polls. A history lasts less than a day, so their answers change only with the store. */
  async #cached<Answer>(cache: Map<string, Answer>, request: string, ask: () => Promise<Answer>): Promise<Answer> {
    const id = `${this.#store.version} ${request}`;
    const answer = cache.get(id) ?? (await ask());
    cache.set(id, answer);
    return answer;
  }
}
