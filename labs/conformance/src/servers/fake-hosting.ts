import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { errorMessage } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { vendor } from '@lic/support/fake-server';
import * as z from 'zod';
import type { Trace } from '../runner/trace.ts';
import { frame, frameKinds } from './frames.ts';
import type { Target } from './servers.ts';
import type { TlsFake } from './tls-fake.ts';

interface Access {
  readonly id: string;
  readonly secret: string;
}

/** A request to the vendor's service. */
interface ServiceRequest {
  readonly path: string | undefined;
  readonly body: unknown;
}

/** What the service answers: the record, a refusal, the page of a reverse proxy whose service is down, or nothing. */
type ServiceAnswer = 'record' | 'LICENSE_KEY_UNKNOWN' | 'SALE_ENDED' | 'NEEDS_CLERK' | 'outage' | 'silence';

/** The message of each refusal of the service. */
export const serviceMessage = 'The service refuses.';

const randomText = (bytes: number): string => randomBytes(bytes).toString('base64url');
const welcomeSchema = z.object({ t: z.literal('welcome'), nonce: z.string() });
const refusal = { t: 'error', code: 'ACCESS_REFUSED', message: 'Access is refused.', retryable: true };

/** A vendor's service with one hosted key, and the check of proofs in front of fake servers. */
export class FakeHosting implements Target, AsyncDisposable {
  readonly vendorKeys = [vendor.publicKey];
  readonly key = `ACME-${randomBytes(12).toString('hex').toUpperCase()}`;
  readonly licenseId = `hosted-${randomBytes(10).toString('hex')}`;
  readonly paidUntilMs = Date.now() + 365 * dayMs;
  readonly #token = randomText(24);
  /** All that a client must keep out of logs and errors. It grows with each access and proof. */
  readonly secrets = [this.key, this.#token];
  readonly requests: ServiceRequest[] = [];
  /** The fields of the next record. */
  served: readonly string[] = [];
  access: Access | undefined;
  answer: ServiceAnswer = 'record';
  /** How many more hellos are refused although their proof is right. */
  refusals = 0;
  readonly #refusedSockets: Socket[] = [];
  readonly #trace: Trace;
  readonly #server = createServer((request, response) => {
    this.#serve(request, response).catch((error: unknown) => {
      this.#trace.note(`the service could not read a request: ${errorMessage(error)}`);
      response.destroy();
    });
  });

  private constructor(trace: Trace) {
    this.#trace = trace;
    this.replaceAccess();
  }

  static async listen(trace: Trace): Promise<FakeHosting> {
    const hosting = new FakeHosting(trace);
    await once(hosting.#server.listen(0, '127.0.0.1'), 'listening');
    return hosting;
  }

  get activation(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** From now on, records have another access, and servers refuse the old one. */
  replaceAccess(): void {
    this.access = { id: `k3v9x0c2m7q1w5e8r4t6.${randomText(9)}`, secret: randomText(32) };
    this.secrets.push(this.access.secret);
  }

  /** The vendor has accepted a move to the customer's own servers: hosted servers refuse all, and the service says why. */
  beginMove(): void {
    this.refusals = Infinity;
    this.answer = 'NEEDS_CLERK';
  }

  /** Also waits until clients have read all refusals, since one that is still on its way rightly fails the next call. */
  async callOffMove(): Promise<void> {
    this.refusals = 0;
    this.answer = 'record';
    await this.#trace.until('the end of the refused connections', () =>
      this.#refusedSockets.every((one) => one.destroyed),
    );
  }

  /** From now on, records name the customer's own server, and have no access. */
  finishMove(own: TlsFake): void {
    this.refusals = Infinity;
    this.answer = 'record';
    this.served = own.addresses;
    this.access = undefined;
  }

  /** The `access` that a hello must have. It is computed as the protocol's page says, without the clients' code. */
  proofFor(nonce: string, certificateSha256: string): { readonly id: string; readonly proof: string } | undefined {
    if (this.access === undefined) return undefined;
    const { id, secret } = this.access;
    const lines = ['lic-access-v1', id, nonce, certificateSha256];
    return { id, proof: createHmac('sha256', secret).update(lines.join('\n')).digest('base64url') };
  }

  /** Records name this server from now on. It sends a refusal in place of the welcome, unless the proof is right. */
  serveAt(server: TlsFake): void {
    this.served = server.addresses;
    const { write } = server;
    server.write = (socket, text) => {
      const welcome = welcomeSchema.safeParse(JSON.parse(text)).data;
      if (welcome === undefined || this.#admits(server, welcome.nonce)) return write(socket, text);
      this.#trace.note('the next welcome is replaced by ACCESS_REFUSED');
      this.#refusedSockets.push(socket);
      write(socket, JSON.stringify(refusal));
      socket.end(frame(frameKinds.end));
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
  }

  #admits(server: TlsFake, nonce: string): boolean {
    const given = server.all('hello').findLast((hello) => hello.nonce === nonce)?.access;
    if (given !== undefined) this.secrets.push(given.proof);
    const wanted = this.proofFor(nonce, server.certificateSha256);
    const isProved = wanted === undefined || (given?.id === wanted.id && given.proof === wanted.proof);
    if (!isProved) return false;
    if (this.refusals === 0) return true;
    this.refusals -= 1;
    return false;
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.requests.push({ path: request.url, body: await json(request) });
    const { answer } = this;
    this.#trace.note(`the service answers ${request.url} with: ${answer}`);
    if (answer === 'silence') return;
    if (answer === 'outage') return void response.writeHead(503).end('Service Unavailable');
    const body = answer === 'record' ? this.#record() : { error: { code: answer, message: serviceMessage } };
    response.writeHead(answer === 'record' ? 200 : 403, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body));
  }

  #record(): object {
    const { licenseId, paidUntilMs, access } = this;
    const times = { issuedAtMs: Date.now() + this.requests.length, refreshAtMs: Date.now() + dayMs, paidUntilMs };
    const names = { kind: 'hosted', licenseId, licensee: 'Contoso' };
    return { ...names, ...times, token: this.#token, addresses: this.served, access, fieldOfALaterVersion: true };
  }
}
