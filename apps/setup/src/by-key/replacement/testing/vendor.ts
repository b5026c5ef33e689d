import { ed25519Scheme } from '@lic/core';
import { runtime } from '@lic/runtime';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import type { AnswerDelay } from '@lic/testkit/internal';
import { Activations, Office, type ServerAnswer } from '@lic/vendor';
import {
  type CallContext,
  type CallResult,
  causeInWords,
  runCall,
  ServerRequestHandler,
  withProof,
} from '@lic/vendor/internal';
import { MemoryStore } from '@lic/vendor/internal/testing';
import { catalogName } from '@lic/vendor/store';
import type { ServerWish } from '../server-replacement.ts';
import { fileOf, type Host, Violation } from './site.ts';

const vendor = 'acme';
/** The length of a paid period. The product has no days of grace. */
export const periodDays = 30;
const catalog = JSON.stringify({ vendor, products: { studio: { features: [{ name: 'compare', version: '1' }] } } });
const signer = await ed25519Scheme.generate(new Uint8Array(32));

interface VendorOptions {
  readonly random: SeededRandom;
  readonly now: () => number;
  /** Makes the office's store answer late. */
  readonly delay?: AnswerDelay;
}

/** The real office on virtual time, with one subscriber and a clerk. */
export class Vendor {
  readonly #store: MemoryStore;
  readonly #desk: ServerRequestHandler;
  readonly #context: CallContext;
  readonly #activations: Activations;
  #customer = '';
  #key = '';
  /** For each identity key, the end of the last period that was paid while the vendor's last file named it. */
  readonly #paidUntilMs = new Map<string, number>();
  readonly #sales = new Map<string, ServerAnswer<'sale'>>();
  readonly #answers = new Map<string, ServerAnswer<'replace'>>();
  readonly #lists = new Map<string, CallResult<'waiting'>>();

  private constructor(store: MemoryStore, activations: Activations) {
    this.#store = store;
    this.#desk = new ServerRequestHandler(activations);
    this.#activations = activations;
    this.#context = {
      office: activations.office,
      clerk: { name: 'clerk', role: 'admin' },
      order: (order, options) => activations.order(order, options),
    };
  }

  /** `secret` is the path of the office's secret, which is created if it does not exist. */
  static async open(secret: string, { random, now, delay }: VendorOptions): Promise<Vendor> {
    const store = new MemoryStore({ ...runtime, now, random: (bytes) => random.bytes(bytes) }, delay);
    await store.write(catalogName, catalog);
    const activations = await Activations.open(new Office(store, { secret }), { signers: [signer.privateKeyPem] });
    const opened = new Vendor(store, activations);
    await opened.subscribe('example');
    return opened;
  }

  now(): number {
    return this.#store.runtime.now();
  }

  /** Begins a new sale, whose key all later calls use. */
  async subscribe(customer: string): Promise<void> {
    this.#customer = customer;
    this.#key = (await this.#activations.sales.sell(this.#invoice())).key;
    this.#paidUntilMs.clear();
  }

  /** Records the payment of a period that begins today. */
  async renew(): Promise<void> {
    await this.#activations.office.issue(this.#invoice(), { signer: signer.privateKeyPem, confirmed: true });
    await this.#noteTerm();
  }

  /** The identity keys of the replaced servers that the customer's page says to stop, without a condition. */
  async serversToStop(): Promise<string[]> {
    const { replacedServers = [] } = await runCall('customer', { customer: this.#customer }, this.#context);
    return replacedServers
      .filter((one) =>
        causeInWords({ code: 'replacedServerPulls', ...one }, 'page').endsWith('to stop the old machine.'),
      )
      .map(({ key }) => key);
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
    const fields = { vendor, customer: this.#customer, atMs: this.now(), inForce, joining };
    const answer = await this.#desk.pull(await withProof('pull', fields, host.identity));
    this.#checkTerm(answer.license);
    if (answer.next !== undefined) this.#checkTerm(answer.next);
    return answer;
  }

  /** Accepts the listed request, if there is one, and returns its summary. `crashes` ends that after the issue. */
  async accept(crashes: boolean): Promise<string | undefined> {
    const waiting = await this.#cached(this.#lists, '', () => runCall('waiting', {}, this.#context));
    const [request] = waiting.serverRequests;
    if (request === undefined || request.isBlocked === true) return undefined;
    await this.#noteTerm();
    const crash = new Error('The service has crashed.');
    this.#store.beforeWrite = () => {
      if (crashes) throw crash;
    };
    try {
      await runCall('acceptServers', { customer: this.#customer, reference: request.reference }, this.#context);
    } catch (error) {
      if (error !== crash) throw error;
    } finally {
      this.#store.beforeWrite = () => {};
    }
    return request.summary;
  }

  #invoice() {
    const dateIn = (days: number): string => new Date(this.now() + days * dayMs).toISOString().slice(0, 10);
    const period = { type: 'paid', products: { studio: 5 }, from: dateIn(0), until: dateIn(periodDays - 1) } as const;
    return { customer: this.#customer, reference: `invoice-${period.from}`, period };
  }

  async #noteTerm(): Promise<void> {
    const { keys, endMs } = fileOf((await this.#activations.office.lastFile(this.#customer)).text);
    for (const key of keys) this.#paidUntilMs.set(key, endMs);
  }

  #checkTerm(text: string): void {
    const { keys, endMs } = fileOf(text);
    if (keys.some((key) => endMs > (this.#paidUntilMs.get(key) ?? Infinity)))
      throw new Violation('A replaced key has got a later term.');
  }

  /** Most calls are polls. The day changes only with a payment, so their answers change only with the store. */
  async #cached<Answer>(cache: Map<string, Answer>, request: string, ask: () => Promise<Answer>): Promise<Answer> {
    const id = `${this.#store.version} ${request}`;
    const answer = cache.get(id) ?? (await ask());
    cache.set(id, answer);
    return answer;
  }
}
