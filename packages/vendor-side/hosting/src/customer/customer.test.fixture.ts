import { ed25519Scheme, type LicenseFeature, signLicense } from '@lic/core';
import { adminKeyOf } from '@lic/core/internal';
import { type CloseKind, type Connection, type Frame, type Runtime, silentLogger } from '@lic/interfaces';
import type { AdminRequest, WelcomeMessage } from '@lic/protocol';
import { decodeServerMessage, type ServerMessage, type UnsignedMessage, withProof } from '@lic/protocol/internal';
import { createVirtualWorld, type VirtualRuntime, type VirtualWorld } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { onTestFinished } from 'vitest';
import * as z from 'zod';
import type { CustomerStorage } from '../storage/hosting-storage.ts';
import { delayedStorage } from '../storage/testing/delayed-storage.ts';
import { startCustomerServer } from './customer-server.ts';
import type { CustomerServer, CustomerServerOptions } from './customer-server-contract.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
/** The reclaim timeout of the default lease. */
export const holdMs = 361_000;

const keyOf = (seed: number) => ed25519Scheme.generate(new Uint8Array(32).fill(seed));
export const vendor = await keyOf(1);
export const identities = { first: await keyOf(2), second: await keyOf(3) };

/** One customer on virtual time, with its storage and the vendor's newest file. */
export class TestCustomer {
  readonly world: VirtualWorld = createVirtualWorld({ seed: 1 });
  readonly runtime: VirtualRuntime = this.world.runtime('process');
  readonly delay = new AnswerDelay(this.world, onTestFinished);
  storage: CustomerStorage = delayedStorage(this.runtime, this.delay).customer('acme');
  lossNoticedAtMs = this.runtime.now();
  identity = identities.first;
  license = '';
  server!: CustomerServer;
  #starts = 0;
  #clients = 0;

  /** Makes the vendor's next file, without installing it. */
  async sell(features: readonly LicenseFeature[]): Promise<string> {
    const servers = [
      { rank: 1, name: 'hosted', address: 'tls://seats.acme.example:443', key: this.identity.publicKey },
    ];
    this.license = await signLicense({
      id: 'L-1',
      issuedAt: new Date(this.runtime.now()).toISOString(),
      privateKeyPem: vendor.privateKeyPem,
      terms: { vendor: 'acme', licensee: 'Example', servers, features: [...features] },
    });
    return this.license;
  }

  /** Starts the server. The first call is the customer's first start. */
  async wake(options: Partial<CustomerServerOptions> = {}): Promise<void> {
    const { runtime, storage, identity, license, lossNoticedAtMs } = this;
    this.server = await this.until(
      startCustomerServer({
        runtime,
        storage,
        identity,
        license,
        lossNoticedAtMs,
        logger: silentLogger,
        vendorKeys: [vendor.publicKey],
        isFirstStart: this.#starts++ === 0,
        beforeDenial: async () => {},
        onIdle: () => {},
        onFailed: () => {},
        ...options,
      }),
    );
  }

  sleep(): Promise<void> {
    return this.until(this.server.stop());
  }

  async pass(forMs: number): Promise<void> {
    await this.world.run({ forMs });
  }

  /** Runs the world until the promise has settled. */
  async until<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    if (!(await this.world.run({ until: () => isSettled, forMs: 2 * minuteMs }))) throw new Error('No answer came.');
    return promise;
  }

  async connect(user = 'ann', processId?: number): Promise<TestClient> {
    const client = new TestClient(this.runtime, user, ++this.#clients);
    this.server.accept(client.connection);
    await this.until(client.greet(processId));
    return client;
  }

  /** Sends one request in a new session, and leaves the connection open. */
  async ask(user: string, request: SeatRequest): Promise<ServerMessage> {
    return this.until((await this.connect(user)).request(request));
  }

  /** Adds an administrator, and returns a function that sends requests with that role. */
  async administrator(): Promise<(request: AdminRequest) => Promise<ServerMessage>> {
    const token = 'the-secret-of-the-administrator';
    const { publicKey: key } = await adminKeyOf(token);
    await this.until(this.server.administer({ verb: 'adminAdd', name: 'root', key, role: 'admin' }));
    const client = await this.connect();
    return (request) => this.until(client.send({ t: 'admin', token, request }));
  }

  /** The usage record, without signatures and without the fields of the hash chain. */
  async usage(): Promise<Record<string, unknown>[]> {
    const ask = await this.administrator();
    // The recorder gathers lines before it writes them.
    await this.pass(5_000);
    const { lines } = z
      .object({ result: z.object({ lines: z.array(z.string()) }) })
      .parse(await ask({ verb: 'usage' })).result;
    const records = lines.map((line): Record<string, unknown> => JSON.parse(line));
    return records
      .filter(({ kind }) => kind !== 'signed')
      .map(({ n: _n, after: _after, hash: _hash, ...record }) => record);
  }
}

/** The fields of a session's request that a test chooses. */
export type SeatRequest = { readonly t: string } & Record<string, unknown>;

/** Speaks the protocol over a connection without latency, so that tests decide the order of all messages. */
export class TestClient {
  readonly connection: Connection;
  session: string;
  /** Every frame that the server has sent. */
  readonly frames: string[] = [];
  readonly #user: string;
  readonly #awaited = new Map<string, (answer: ServerMessage) => void>();
  readonly #closeListeners: Parameters<Connection['onClose']>[0][] = [];
  #receiver: (frame: Frame) => void = () => {};
  /** The processes that this client reports as ended when it is asked. */
  ended: readonly number[] = [];
  isClosed = false;
  #id = 0;
  #seq = 0;
  #epoch = 0;
  #welcome: WelcomeMessage | undefined;

  constructor(runtime: Runtime, user: string, number: number) {
    this.#user = user;
    this.session = number.toString(16).padStart(22, '0');
    this.connection = {
      remote: { address: `tls://10.0.${number >> 8}.${number & 255}:1` },
      send: (frame) => this.#received(String(frame)),
      drained: async () => {},
      onFrame: (receiver) => {
        this.#receiver = receiver;
      },
      onClose: (listener) => void this.#closeListeners.push(listener),
      close: () => void runtime.setTimer(0, () => this.close('local')),
      abort: () => this.connection.close(),
      setKeepAlive: () => {},
    };
  }

  greet(processId?: number, fields: object = {}): Promise<ServerMessage> {
    return this.#exchange('welcome', {
      t: 'hello',
      protocol: { min: 1, max: 9 },
      nonce: 'a'.repeat(43),
      agent: 'test',
      process: processId === undefined ? undefined : { machine: 'm'.repeat(43), id: processId },
      ...fields,
    });
  }

  /** A `status` or `admin` message is signed with its `token`, as a client does it. */
  send(message: object): Promise<ServerMessage> {
    const id = ++this.#id;
    const numbered = { ...message, id } as Extract<UnsignedMessage, { t: 'admin' | 'status' }>;
    const { token, ...unsigned } = numbered;
    if (token === undefined || !['admin', 'status'].includes(numbered.t))
      return this.#exchange(`request ${id}`, numbered);
    const welcome = this.#welcome;
    if (welcome === undefined) throw new Error('Only a server that has greeted can be asked.');
    const signing = withProof(unsigned, token, { server: welcome.server.key, challenge: welcome.challenge });
    // A server reads a long message only if it begins with these fields.
    return signing.then(({ t, id, proof, ...rest }) => this.#exchange(`request ${id}`, { t, id, proof, ...rest }));
  }

  /** Sends the session's next request. */
  request(request: SeatRequest): Promise<ServerMessage> {
    const seq = ++this.#seq;
    const opening = seq === 1 ? { secret: 'b'.repeat(43), user: this.#user, host: 'pc' } : undefined;
    return this.send({ session: this.session, seq, awaited: 1, attempt: 1, epoch: this.#epoch, opening, ...request });
  }

  /** Takes over the session of an earlier connection. */
  resume(earlier: TestClient): Promise<ServerMessage> {
    this.session = earlier.session;
    this.#seq = earlier.#seq;
    const request = String(earlier.#epoch).padStart(22, '0');
    return this.send({
      t: 'resume',
      session: this.session,
      secret: 'b'.repeat(43),
      epoch: earlier.#epoch,
      request,
      attempt: 1,
    });
  }

  heartbeat(epoch = this.#epoch): Promise<ServerMessage> {
    const number = ++this.#id;
    return this.#exchange(`heartbeat ${number}`, { t: 'heartbeat', session: this.session, epoch, number });
  }

  close(kind: CloseKind = 'orderly'): void {
    this.isClosed = true;
    for (const listener of this.#closeListeners.splice(0)) listener({ kind, message: kind });
  }

  #exchange(key: string, message: object): Promise<ServerMessage> {
    return new Promise((resolve) => {
      this.#awaited.set(key, resolve);
      this.#receiver(JSON.stringify(message));
    });
  }

  #received(frame: string): boolean {
    this.frames.push(frame);
    const message = decodeServerMessage(frame);
    if (message.t === 'welcome') this.#welcome = message;
    if (message.t === 'checkProcesses') {
      this.#receiver(JSON.stringify({ t: 'processesEnded', number: message.number, ids: this.ended }));
      return true;
    }
    if ('epoch' in message) this.#epoch = message.epoch;
    if (message.t === 'error' && this.frames.length === 1) this.#awaited.get('welcome')?.(message);
    else if (message.t === 'error' && message.id === undefined) throw new Error(message.message);
    this.#awaited.get(keyOfAnswer(message))?.(message);
    return true;
  }
}

function keyOfAnswer(message: ServerMessage): string {
  if ('number' in message) return `heartbeat ${message.number}`;
  return 'id' in message ? `request ${message.id}` : message.t;
}
