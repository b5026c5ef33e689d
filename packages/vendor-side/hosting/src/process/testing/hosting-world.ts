import { accessProofOf } from '@lic/core/internal';
import { type Connection, type Frame, LicError, silentLogger, type Transport } from '@lic/interfaces';
import { sleep } from '@lic/runtime/internal/async';
import { createMemoryNetwork, createVirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import {
  accessSecretOf,
  type HostingPullAnswer,
  type HostingPullBody,
  type HostingSecret,
} from '@lic/vendor/internal/hosting';
import { onTestFinished } from 'vitest';
import type { ConnectionPurpose } from '../../customer/client-room.ts';
import type { CustomerServer, CustomerServerOptions } from '../../customer/customer-server-contract.ts';
import type { ExclusiveStorage } from '../../storage/hosting-storage.ts';
import { delayedStorage } from '../../storage/testing/delayed-storage.ts';
import { type Hosting, startHosting } from '../start-hosting.ts';

export const secretOf = (generation: number): HostingSecret => ({ generation, value: String(generation).repeat(64) });
export const certificateSha256 = 'c'.repeat(64);
const nonce = 'n'.repeat(43);

export const labelOf = (customer: number): string => String(customer).padStart(20, '0');
export const accessIdOf = (customer: number, key = 1): string => `${labelOf(customer)}.key${key}`;

/** A hello with a valid proof, unless `proved` changes what the proof is made of. */
export function helloOf(id: string, proved: { secret?: string; nonce?: string; certificateSha256?: string } = {}) {
  const access = { id, secret: proved.secret ?? accessSecretOf(secretOf(1), id) };
  const proof = accessProofOf(access, { nonce, certificateSha256, ...proved });
  return { t: 'hello', protocol: { min: 1, max: 3 }, nonce, agent: 'test', access: { id, proof } };
}

/** A server that echoes frames, and whose start and stop take time, so that tests can act in between. */
class EchoServer implements CustomerServer {
  readonly options: CustomerServerOptions;
  readonly licenses: string[];
  readonly #connections = new Set<Connection>();
  sessions = 0;
  readonly longestHoldMs = 361_000;
  isStopped = false;
  isFull = false;

  constructor(options: CustomerServerOptions) {
    this.options = options;
    this.licenses = [options.license];
  }

  get isIdle(): boolean {
    return this.#connections.size === 0 && this.sessions === 0;
  }

  hasRoomFor(purpose: ConnectionPurpose): boolean {
    return !this.isFull || purpose === 'administration';
  }

  accept(connection: Connection): void {
    this.#connections.add(connection);
    connection.onFrame((frame) => connection.send(frame));
    connection.onClose(() => {
      this.#connections.delete(connection);
      if (this.isIdle) this.options.onIdle();
    });
  }

  async installLicense(text: string): Promise<void> {
    this.licenses.push(text);
  }

  access(): Promise<never> {
    return this.administer();
  }

  async installAdminKey(): Promise<void> {}

  isAdministrator(): boolean {
    return false;
  }

  validityOf(): undefined {}

  figures(): undefined {}

  async revokeSurplus(): Promise<void> {}

  administer(): Promise<never> {
    return Promise.reject(new Error('An echo server has no administration.'));
  }

  async stop(): Promise<void> {
    for (const connection of this.#connections) connection.close();
    await sleep(this.options.runtime, 100);
    this.isStopped = true;
  }
}

/** A client's connection, and what it has received. */
class Caller {
  readonly connection: Connection;
  readonly frames: Frame[] = [];
  isClosed = false;

  constructor(connection: Connection) {
    this.connection = connection;
    connection.onFrame((frame) => this.frames.push(frame));
    connection.onClose(() => {
      this.isClosed = true;
    });
  }

  /** `served`, the code of the refusal, or `waiting`. */
  get outcome(): string {
    const [first] = this.frames;
    if (first === undefined) return 'waiting';
    return JSON.parse(String(first)).code ?? 'served';
  }
}

type Sale = Pick<HostingPullAnswer, 'revision' | 'file' | 'accessIds' | 'hasEnded' | 'receipt' | 'move'>;

/** A hosting process on virtual time, with a scripted office. */
export class HostingWorld {
  readonly world = createVirtualWorld({ seed: 1 });
  readonly runtime = this.world.runtime('process');
  readonly delay = new AnswerDelay(this.world, onTestFinished);
  readonly #network = createMemoryNetwork({ world: this.world, latency: { minMs: 0, maxMs: 0 } });
  readonly #context = { runtime: this.runtime, logger: silentLogger };
  readonly #clients: Transport = this.#network.transport('clients')(this.#context);
  readonly #sales = new Map<string, Sale>();
  readonly #firstStarts = new Map<string, string>();
  storage: ExclusiveStorage = delayedStorage(this.runtime, this.delay);
  /** With `forgetful`, the office handles a pull, and its answer is lost. */
  office: 'up' | 'down' | 'silent' | 'forgetful' = 'up';
  /** The code with which the office refuses the pulls of a label. */
  readonly refusals = new Map<string, string>();
  /** The time that the office takes for an answer, ms. */
  officeMs = 0;
  /** Makes the text of a license file. */
  licenseOf = async ({ label }: HostingPullBody, file: number): Promise<string> => `${label} file ${file}`;
  /** The secret of the next process, and of the proofs of {@link connect}. */
  secret = secretOf(1);
  hasTls = true;
  /** What the next connections name in their TLS handshake. */
  tlsName: string | undefined;
  /** The labels of the customers whose data the process has looked at. */
  readonly touched: string[] = [];
  readonly pulls: (HostingPullBody & { readonly atMs: number })[] = [];
  readonly servers: EchoServer[] = [];
  /** The customers whose servers fail to start. */
  readonly damaged = new Set<number>();
  starts = 0;
  /** How long a server takes to start. */
  startMs = 5;
  /** The sessions in the log of a server that starts. */
  sessionsAtStart = 0;
  hosting!: Hosting;

  static async start(): Promise<HostingWorld> {
    const made = new HostingWorld();
    await made.#startProcess();
    const listening = made.#network
      .transport('process')(made.#context)
      .listen('mem://process:1', {
        onConnection: (connection) =>
          made.hosting.accept(
            made.hasTls ? Object.assign(connection, { certificateSha256, tlsName: made.tlsName }) : connection,
          ),
      });
    await made.finish(listening);
    return made;
  }

  get server(): EchoServer {
    const server = this.servers.at(-1);
    if (server === undefined) throw new Error('No server has started.');
    return server;
  }

  /** Changes what the office says about a customer, in a new revision unless `change` has one. */
  change(customer: number, change: Partial<Sale>): void {
    const sale = this.#saleOf(labelOf(customer));
    this.#sales.set(labelOf(customer), { ...sale, revision: sale.revision + 1, ...change });
  }

  async restart(): Promise<void> {
    await this.finish(this.hosting.stop());
    await this.#startProcess();
  }

  async pass(ms: number): Promise<void> {
    await this.world.run({ forMs: ms });
  }

  async finish<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const watched = promise.finally(() => {
      isSettled = true;
    });
    await this.world.run({ until: () => isSettled, forMs: 60_000 });
    return watched;
  }

  /** Connects, and sends a first frame if there is one. It does not wait for an answer. */
  async dial(first?: Frame): Promise<Caller> {
    const caller = new Caller(await this.finish(this.#clients.dial('mem://process:1')));
    if (first !== undefined) caller.connection.send(first);
    return caller;
  }

  /** Connects with a valid proof, and waits for the answer. */
  async connect(customer: number, key = 1): Promise<Caller> {
    const id = accessIdOf(customer, key);
    const caller = await this.dial(JSON.stringify(helloOf(id, { secret: accessSecretOf(this.secret, id) })));
    await this.world.run({ until: () => caller.outcome !== 'waiting', forMs: 60_000 });
    return caller;
  }

  /** Serves a customer once, and lets it fall asleep. */
  async visit(customer: number): Promise<void> {
    (await this.connect(customer)).connection.close();
    await this.pass(30_000);
  }

  async #startProcess(): Promise<void> {
    const { storage } = this;
    const customer: ExclusiveStorage['customer'] = (label) => {
      this.touched.push(label);
      return storage.customer(label);
    };
    this.hosting = await startHosting({
      ...this.#context,
      secret: this.secret,
      storage: { ...storage, customer },
      sendPull: (body) => this.#answer(body),
      startServer: (options) => this.#startServer(options),
    });
  }

  async #startServer(options: CustomerServerOptions): Promise<CustomerServer> {
    this.starts++;
    const isOwn = (server: EchoServer) => server.options.identity.publicKey === options.identity.publicKey;
    if (this.servers.some((server) => isOwn(server) && !server.isStopped)) throw new Error('The log is in use.');
    if ([...this.damaged].some((one) => options.license.startsWith(labelOf(one)))) throw new Error('Damaged log.');
    await sleep(this.runtime, this.startMs);
    this.servers.push(new EchoServer(options));
    this.delay.writes(this.server, 'installLicense', 'installAdminKey', 'revokeSurplus');
    this.server.sessions = this.sessionsAtStart;
    return this.server;
  }

  #saleOf(label: string): Sale {
    return this.#sales.get(label) ?? { revision: 1, file: 1, accessIds: [`${label}.key1`], hasEnded: false };
  }

  async #answer(body: HostingPullBody): Promise<HostingPullAnswer> {
    const { label, knownFile, startId } = body;
    this.pulls.push({ ...body, atMs: this.world.nowMs });
    await this.delay.wait();
    if (this.office === 'down') throw new Error('The office is down.');
    if (this.office === 'silent') return new Promise(() => {});
    const refusal = this.refusals.get(label);
    if (refusal !== undefined) throw new LicError(refusal, 'The office refuses.');
    if (startId !== undefined && !this.#firstStarts.has(label)) this.#firstStarts.set(label, startId);
    if (this.office === 'forgetful') throw new Error('The answer was lost.');
    if (this.officeMs > 0) await sleep(this.runtime, this.officeMs);
    const sale = this.#saleOf(label);
    return {
      ...sale,
      ...(sale.file !== knownFile && { license: await this.licenseOf(body, sale.file) }),
      vendorKeys: ['vendor'],
      isFirstStart: startId !== undefined && this.#firstStarts.get(label) === startId,
    };
  }
}
